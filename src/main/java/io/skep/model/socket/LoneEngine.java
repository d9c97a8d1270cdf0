package io.skep.model.socket;

import io.skep.model.spec.SocketLabels;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Finds the plain containers that mount the engine's own socket. Beside Skep, they see an engine
 * that is in no swarm, and most programs then do something else without a word.
 */
public final class LoneEngine {
  private static final String TASK = "com.docker.swarm.task.id";

  private LoneEngine() {}

  /** The same as {@link #isSeenBy(Map, Collection, Collection)} for an engine at its usual path. */
  public static boolean isSeenBy(Map<String, String> labels, Collection<String> sources) {
    return isSeenBy(labels, sources, List.of(SocketPaths.USUAL));
  }

  /**
   * Whether a container sees a lone engine without having asked for it. A task does not count, as
   * its service decides what it gets.
   *
   * @param sources those of its mounts, as the engine itself lists them
   * @param engine the paths at which the engine answers
   */
  public static boolean isSeenBy(
      Map<String, String> labels, Collection<String> sources, Collection<String> engine) {
    return !labels.containsKey(TASK)
        && !"engine".equals(labels.get(SocketLabels.SOCKET))
        && sources.stream()
            .anyMatch(source -> engine.stream().anyMatch(socket -> leadsTo(source, socket)));
  }

  private static boolean leadsTo(String source, String socket) {
    return SocketPaths.same(source, socket) || SocketPaths.same(source + "/docker.sock", socket);
  }
}
