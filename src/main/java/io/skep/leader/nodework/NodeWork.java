package io.skep.leader.nodework;

import io.skep.model.Feature;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.stream.Stream;

/**
 * One kind of long-running work that the leader directs on nodes, such as moving volumes. It
 * consists of jobs, identified by keys of type {@code K}. They are derived from the view (the
 * swarm's replicated state), so that a new leader resumes them.
 */
public interface NodeWork<K> {
  /** Returns the feature that a node must support to receive this work's requests. */
  Feature requiredFeature();

  /** Returns the keys of all jobs that may have work to do in this view. */
  Stream<K> pendingJobs(SwarmView view);

  /** Returns the keys of the jobs that the events may have started or changed. Must not block. */
  Stream<K> affectedJobs(SwarmView view, List<LoggedEvent> events);

  /** Runs a job until it is done or stopped. May block only through {@code job}. */
  void run(K key, NodeJob job);
}
