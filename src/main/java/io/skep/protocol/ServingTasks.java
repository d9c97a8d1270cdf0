package io.skep.protocol;

import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Chooses the tasks of a service that get new connections. */
public final class ServingTasks {
  private ServingTasks() {}

  /**
   * Returns a service's ready tasks on responsive nodes. If there are none, returns those on silent
   * nodes (unresponsive but not down yet), because such a node may be cut off only from the
   * managers, or be back before a client times out.
   */
  public static List<TaskEndpoint> select(
      List<TaskEndpoint> tasks, Function<String, Optional<Peer>> nodeById) {
    List<TaskEndpoint> responsive = new ArrayList<>();
    List<TaskEndpoint> silent = new ArrayList<>();
    for (TaskEndpoint task : tasks) {
      nodeById
          .apply(task.node())
          .filter(node -> task.ready() && !node.down())
          .ifPresent(node -> (node.silent() ? silent : responsive).add(task));
    }
    return responsive.isEmpty() ? silent : responsive;
  }
}
