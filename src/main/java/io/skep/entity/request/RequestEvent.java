package io.skep.entity.request;

import io.skep.model.Sealed;

/** Events of a request with an idempotency key, plus the audit record {@link RequestServed}. */
public sealed interface RequestEvent
    permits RequestEvent.RequestBegun, RequestEvent.RequestAnswered, RequestServed {
  /** A request with this (encrypted) digest began. It replaces an older one with the same key. */
  record RequestBegun(Sealed digest) implements RequestEvent {}

  /** The request was executed or refused, with this response. */
  record RequestAnswered(Answer answer) implements RequestEvent {}
}
