package io.skep.entity.request;

import io.skep.model.Sealed;
import java.time.Instant;

/** Commands to a request with an idempotency key, plus the audit record {@link RequestServed}. */
public sealed interface RequestCommand
    permits RequestCommand.BeginRequest, RequestCommand.AnswerRequest, RequestServed {
  /**
   * Begins the request; refused if an unexpired request has the same key.
   *
   * @param forgetBefore requests that began before this time have expired
   */
  record BeginRequest(Sealed digest, Instant forgetBefore) implements RequestCommand {}

  /** Stores the response; has no effect if one is stored already. */
  record AnswerRequest(Answer answer) implements RequestCommand {}
}
