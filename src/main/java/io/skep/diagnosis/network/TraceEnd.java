package io.skep.diagnosis.network;

import io.skep.model.ServiceId;
import io.skep.model.TaskId;

/** The source or destination of a traced connection. */
public sealed interface TraceEnd {
  /** A client outside of the swarm. */
  record ExternalClient() implements TraceEnd {}

  record OfTask(TaskId id) implements TraceEnd {}

  /** A standalone container, by the ID of its network endpoint. */
  record OfContainer(String endpoint) implements TraceEnd {}

  /** Any ready task of a service. */
  record OfService(ServiceId id) implements TraceEnd {}

  /** A port that is published in the routing mesh. */
  record OfPort(String protocol, long number) implements TraceEnd {}
}
