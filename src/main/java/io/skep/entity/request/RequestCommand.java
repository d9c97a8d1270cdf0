package io.skep.entity.request;

import io.skep.model.Sealed;
import java.time.Instant;

/**
 * Commands to the entity that stores an API request with an idempotency key, and its response.
 * {@link RequestServed} writes an audit record instead.
 */
public sealed interface RequestCommand
    permits RequestCommand.BeginRequest, RequestCommand.AnswerRequest, RequestServed {
  /** Begins the request, given its encrypted hash; refused if an unexpired one has its key. */
  record BeginRequest(Sealed digest, Instant expiredBefore) implements RequestCommand {}

  /** Stores the response; has no effect if one is stored already. */
  record AnswerRequest(Answer answer) implements RequestCommand {}
}
