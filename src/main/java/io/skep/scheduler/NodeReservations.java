package io.skep.scheduler;

import io.skep.model.NodeId;
import io.skep.state.SwarmView;
import java.util.List;

/** The total that all tasks on a node have reserved, as the scheduler counts it. */
public record NodeReservations(int tasks, long nanoCpus, long memoryBytes) {
  public static NodeReservations of(SwarmView view, NodeId node) {
    List<Reservation> all =
        view.tasksOn(node).stream()
            .flatMap(id -> view.task(id).flatMap(task -> Claim.of(task.value())).stream())
            .map(Claim::reservation)
            .toList();
    return new NodeReservations(
        all.size(),
        all.stream().mapToLong(Reservation::nanoCpus).sum(),
        all.stream().mapToLong(Reservation::memoryBytes).sum());
  }
}
