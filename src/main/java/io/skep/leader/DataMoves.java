package io.skep.leader;

import io.skep.entity.move.MovePhase;
import io.skep.model.MoveId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Carries out the steps of {@link MoveSteps} during one term. A move has a thread for as long as it
 * is under way. Thread-safe.
 */
final class DataMoves implements ViewListener {
  private final ImageSending nodes;
  private final Consumer<Throwable> failed;
  private final Map<MoveId, Thread> served = new ConcurrentHashMap<>();
  private volatile boolean ended;

  private DataMoves(ImageSending nodes, Consumer<Throwable> failed) {
    this.nodes = nodes;
    this.failed = failed;
  }

  /** Starts with the moves that are under way, and returns what ends the work. */
  static Runnable lead(Term term, ImageSending nodes, Consumer<Throwable> failed) {
    DataMoves moves = new DataMoves(nodes, failed);
    moves.changed(term.view().listen(moves), List.of());
    return () -> {
      moves.ended = true;
      term.view().unlisten(moves);
    };
  }

  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    view.shared()
        .moves()
        .underWay()
        .forEach(
            (id, move) -> {
              Thread thread = served.computeIfAbsent(id, this::start);
              if (move.value().phase() == MovePhase.STOPPING) {
                LockSupport.unpark(thread); // The slots are down until the last pass is over.
              }
            });
  }

  private Thread start(MoveId id) {
    return Thread.ofVirtual()
        .name("move")
        .uncaughtExceptionHandler((_, why) -> failed.accept(why))
        .start(() -> new MoveWork(nodes, id, () -> ended).run(() -> served.remove(id)));
  }
}
