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
 * Runs the jobs of a {@link NodeWork}, such as copying images or volumes between nodes, during one
 * leader term. Starts a thread for each job that the swarm's state (the view) calls for, and wakes
 * the job when events affect it. Thread-safe.
 */
public final class NodeWorkDriver<K> implements ViewListener {
  /** Rescanning is needed because no event reports that an image was removed from a node. */
  private static final Duration RESCAN_INTERVAL = Duration.ofMinutes(10);

  /** The leader's term, its client for requests to agents, and the threads that run jobs. */
  public record Context(
      Term term, AgentQuestions agents, TransferProgress progress, Workers workers) {}

  private final NodeWork<K> work;
  private final Context context;
  private final Map<K, NodeJob> running = new HashMap<>();
  private volatile boolean stopped;

  private NodeWorkDriver(NodeWork<K> work, Context context) {
    this.work = work;
    this.context = context;
  }

  /** Starts the pending jobs, and returns an action that stops the work. */
  public static <K> Runnable run(NodeWork<K> work, Context context) {
    NodeWorkDriver<K> driver = new NodeWorkDriver<>(work, context);
    var _ = context.term().view().addListener(driver);
    driver.rescan();
    return () -> {
      driver.stopped = true;
      context.term().view().removeListener(driver);
    };
  }

  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    work.affectedJobs(view, events).forEach(this::startOrWake);
  }

  private void rescan() {
    if (!stopped) {
      work.pendingJobs(context.term().view().current()).forEach(this::startOrWake);
      context.workers().start(RESCAN_INTERVAL, this::rescan);
    }
  }

  private synchronized void startOrWake(K key) {
    NodeJob existing = running.get(key);
    if (existing != null) {
      existing.signalChange();
    } else if (!stopped) {
      NodeJob job = new NodeJob(context, work.requiredFeature(), () -> stopped);
      running.put(key, job);
      context
          .workers()
          .start(
              Duration.ZERO,
              () -> {
                work.run(key, job);
                onFinished(key, job);
              });
    }
  }

  /** Restarts the job if a change was signalled that the job may have missed. */
  private synchronized void onFinished(K key, NodeJob job) {
    running.remove(key);
    if (job.hasPendingSignal()) {
      startOrWake(key);
    }
  }
}
