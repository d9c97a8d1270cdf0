package io.skep.leader.nodework;

import io.skep.entity.move.MovePhase;
import io.skep.model.Feature;
import io.skep.model.MoveId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Carries out the steps of {@link MoveSteps}. Each move is a job. */
public final class DataMoves implements NodeWork<MoveId> {
  @Override
  public Feature feature() {
    return Feature.DATA_MOVES;
  }

  @Override
  public Stream<MoveId> all(SwarmView view) {
    return view.shared().moves().underWay().keySet().stream();
  }

  /** While a move's slots are down, it looks at the view after each event. */
  @Override
  public Stream<MoveId> after(SwarmView view, List<LoggedEvent> events) {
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
