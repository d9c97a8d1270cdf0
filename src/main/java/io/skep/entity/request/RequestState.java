package io.skep.entity.request;

import io.skep.entity.RecentKeys;

/** The state of an entity for an API {@link Request} with an idempotency key, or for auditing. */
public sealed interface RequestState permits Request, RequestState.AuditRecords {
  /** The keys of the latest audit records, for detecting a record that a node resends. */
  record AuditRecords(RecentKeys keys) implements RequestState {}
}
