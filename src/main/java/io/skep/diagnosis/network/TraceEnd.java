package io.skep.diagnosis.network;

import io.skep.model.ServiceId;
import io.skep.model.TaskId;

/** Where a connection begins or ends. */
public sealed interface TraceEnd {
  /** A client outside of the swarm. */
  record Outside() implements TraceEnd {}

  /** A task. */
  record OfTask(TaskId id) implements TraceEnd {}

  /**
   * A container without a task.
   *
   * @param endpoint the id of its {@link io.skep.protocol.NetworkUpdate.TaskEndpoint}
   */
  record OfContainer(String endpoint) implements TraceEnd {}

  /** Any ready task of a service. */
  record OfService(ServiceId id) implements TraceEnd {}

  /** A port that is published in the routing mesh. */
  record OfPort(String protocol, long number) implements TraceEnd {}
}
