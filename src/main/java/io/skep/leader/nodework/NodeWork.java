package io.skep.leader.nodework;

import io.skep.model.Feature;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.stream.Stream;

/**
 * One kind of the leader's work on nodes. It consists of jobs, each of which follows from the view,
 * so that a new leader goes on where the last one stopped.
 *
 * @param <K> identifies a job
 */
public interface NodeWork<K> {
  /** Returns what a node must support to be asked. */
  Feature feature();

  /** Returns the jobs that may be due in this view. */
  Stream<K> all(SwarmView view);

  /** Returns the jobs that these events may have begun or changed. It must not block. */
  Stream<K> after(SwarmView view, List<LoggedEvent> events);

  /**
   * Does a job, and returns when it is not due or the duty has ended. It blocks only through the
   * job.
   */
  void run(K key, NodeJob job);
}
