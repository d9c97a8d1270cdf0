package io.skep.leader.nodework;

import io.skep.entity.move.MovePhase;
import io.skep.model.Feature;
import io.skep.model.MoveId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Moves local volumes between nodes, with one {@link MoveWork} job per move in progress. */
public final class DataMoves implements NodeWork<MoveId> {
  @Override
  public Feature requiredFeature() {
    return Feature.DATA_MOVES;
  }

  @Override
  public Stream<MoveId> pendingJobs(SwarmView view) {
    return view.shared().moves().underWay().keySet().stream();
  }

  /** Wakes a move on its own events, and on every event while it waits for tasks to stop. */
  @Override
  public Stream<MoveId> affectedJobs(SwarmView view, List<LoggedEvent> events) {
    return view.shared().moves().underWay().entrySet().stream()
        .filter(
            move ->
                move.getValue().value().phase() == MovePhase.STOPPING
                    || events.stream().anyMatch(event -> event.id().equals(move.getKey().value())))
        .map(Map.Entry::getKey);
  }

  @Override
  public void run(MoveId id, NodeJob job) {
    new MoveWork(job, id).run();
  }
}
