package io.skep.leader.nodework;

import io.skep.leader.term.Term;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.TransferProgress;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs the jobs of a {@link NodeWork} during one leader term: starts a thread for each pending job,
 * and wakes the job when events affect it. Thread-safe.
 */
public final class NodeWorkDriver<K> implements ViewListener {
  /** Rescanning is needed because no event reports that an image was removed from a node. */
  private static final Duration RESCAN_INTERVAL = Duration.ofMinutes(10);

  /** The dependencies that all jobs share. */
  public record Context(
      Term term, AgentQuestions agents, TransferProgress progress, Workers workers) {}

  private final NodeWork<K> work;
  private final Context context;
  private final Map<K, NodeJob> running = new HashMap<>();
  private volatile boolean ended;

  private NodeWorkDriver(NodeWork<K> work, Context context) {
    this.work = work;
    this.context = context;
  }

  /** Starts the pending jobs, and returns an action that stops the work. */
  public static <K> Runnable lead(NodeWork<K> work, Context context) {
    NodeWorkDriver<K> driver = new NodeWorkDriver<>(work, context);
    var _ = context.term().view().listen(driver);
    driver.rescan();
    return () -> {
      driver.ended = true;
      context.term().view().unlisten(driver);
    };
  }

  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    work.after(view, events).forEach(this::start);
  }

  private void rescan() {
    if (!ended) {
      work.all(context.term().view().current()).forEach(this::start);
      context.workers().start(RESCAN_INTERVAL, this::rescan);
    }
  }

  private synchronized void start(K key) {
    NodeJob known = running.get(key);
    if (known != null) {
      known.signalChange();
    } else if (!ended) {
      NodeJob job = new NodeJob(context, work.feature(), () -> ended);
      running.put(key, job);
      context
          .workers()
          .start(
              Duration.ZERO,
              () -> {
                work.run(key, job);
                finished(key, job);
              });
    }
  }

  /** Restarts the job if a change was signalled that the job may have missed. */
  private synchronized void finished(K key, NodeJob job) {
    running.remove(key);
    if (job.hasChange()) {
      start(key);
    }
  }
}
