package io.skep.entity.request;

import io.skep.entity.Decider;
import io.skep.entity.RecentKeys;
import io.skep.entity.request.RequestCommand.AnswerRequest;
import io.skep.entity.request.RequestCommand.BeginRequest;
import io.skep.entity.request.RequestEvent.RequestAnswered;
import io.skep.entity.request.RequestEvent.RequestBegun;
import io.skep.entity.request.RequestRejection.KeyTaken;
import io.skep.entity.request.RequestRejection.NeverBegan;
import io.skep.model.Decision;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/**
 * Turns commands into events for an entity that is one of two things. An API request with an
 * idempotency key is begun and then answered; its entity ID is a digest of the key. An entity with
 * any other ID stores {@link RequestServed} audit records, and drops recent duplicates.
 */
public final class RequestDecider implements Decider<RequestCommand, RequestEvent, RequestState> {
  @Override
  public Decision<RequestEvent> decide(@Nullable RequestState current, RequestCommand command) {
    Request state = current instanceof Request keyed ? keyed : null;
    return switch (command) {
      case RequestServed served ->
          recentKeys(current).contains(deduplicationKey(served))
              ? Decision.noChange()
              : Decision.accept(served);
      case BeginRequest begin ->
          state == null || state.begunAt().isBefore(begin.expiredBefore())
              ? Decision.accept(new RequestBegun(begin.digest()))
              : Decision.refuse(new KeyTaken());
      case AnswerRequest answered -> {
        if (state == null) {
          yield Decision.refuse(new NeverBegan());
        }
        yield state.answer() == null
            ? Decision.accept(new RequestAnswered(answered.answer()))
            : Decision.noChange();
      }
    };
  }

  @Override
  public RequestState apply(@Nullable RequestState current, RequestEvent event, Meta meta) {
    Request state = current instanceof Request keyed ? keyed : null;
    return switch (event) {
      case RequestServed served ->
          new RequestState.AuditRecords(recentKeys(current).with(deduplicationKey(served)));
      case RequestBegun begun -> new Request(begun.digest(), meta.time(), null);
      // The state is null if the key has expired and RequestBegun was archived.
      case RequestAnswered answered ->
          state == null
              ? new RequestState.AuditRecords(RecentKeys.NONE)
              : new Request(state.digest(), state.begunAt(), answered.answer());
    };
  }

  private static RecentKeys recentKeys(@Nullable RequestState state) {
    return state instanceof RequestState.AuditRecords(RecentKeys keys) ? keys : RecentKeys.NONE;
  }

  private static String deduplicationKey(RequestServed served) {
    return served.node() + " " + served.at() + " " + served.action();
  }
}
