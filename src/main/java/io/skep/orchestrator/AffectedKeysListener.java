package io.skep.orchestrator;

import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Reports the keys, if any, of the objects that a {@link Planner} must replan after events. */
public final class AffectedKeysListener<K> implements ViewListener {
  private final Planner<K> planner;
  private final Consumer<Set<K>> report;
  private SwarmView lastView = SwarmView.empty();

  public AffectedKeysListener(Planner<K> planner, Consumer<Set<K>> report) {
    this.planner = planner;
    this.report = report;
  }

  /** Starts listening, and returns the swarm's state after which changes are reported. */
  public synchronized SwarmView listenTo(LiveView live) {
    lastView = live.addListener(this);
    return lastView;
  }

  @Override
  public synchronized void changed(SwarmView view, List<LoggedEvent> events) {
    Set<K> keys = new LinkedHashSet<>();
    for (LoggedEvent event : events) {
      keys.addAll(planner.affectedKeys(lastView, view, event));
    }
    lastView = view;
    if (!keys.isEmpty()) {
      report.accept(keys);
    }
  }
}
