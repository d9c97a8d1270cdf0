package io.skep.entity.request;

import io.skep.entity.RecentKeys;

/** The state of an entity of this package. */
public sealed interface RequestState permits Request, RequestState.Served {
  /** The latest requests that were recorded here, by which one that is sent again is known. */
  record Served(RecentKeys keys) implements RequestState {}
}
