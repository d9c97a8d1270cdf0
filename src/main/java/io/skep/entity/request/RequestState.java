package io.skep.entity.request;

import io.skep.entity.RecentKeys;

/** The state of a request entity: an idempotent {@link Request}, or a series of audit records. */
public sealed interface RequestState permits Request, RequestState.Served {
  /** The keys of the latest audit records, for detecting a record that a node resends. */
  record Served(RecentKeys keys) implements RequestState {}
}
