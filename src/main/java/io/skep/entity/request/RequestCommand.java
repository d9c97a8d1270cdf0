package io.skep.entity.request;

import io.skep.model.Sealed;
import java.time.Instant;

/** Commands to a request with an idempotency key, and the record of a served one. */
public sealed interface RequestCommand
    permits RequestCommand.BeginRequest, RequestCommand.AnswerRequest, RequestServed {
  /**
   * Begins the request; refused if a request with the same key is still remembered.
   *
   * @param forgetBefore requests that began before this time are forgotten
   */
  record BeginRequest(Sealed digest, Instant forgetBefore) implements RequestCommand {}

  /** Stores the response; only the first one counts. */
  record AnswerRequest(Answer answer) implements RequestCommand {}
}
