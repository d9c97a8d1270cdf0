package io.skep.api.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.api.http.ApiException;
import io.skep.state.LiveView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * When a manager becomes a worker, requests in progress such as {@code GET /info} must end: the
 * actors and managers that they wait for will never respond.
 */
final class InFlightRequestsTest {
  private final InFlightRequests open = new InFlightRequests();

  private static ThrowingCallable asking(CompletionStage<?> answer) {
    return () -> answer.toCompletableFuture().getNow(null);
  }

  private static void isRefused(CompletionStage<?> answer) {
    assertThat(answer.toCompletableFuture()).isCompletedExceptionally();
    assertThatThrownBy(asking(answer))
        .hasCauseInstanceOf(ApiException.class)
        .hasMessageContaining(InFlightRequests.CLOSED_MESSAGE);
  }

  @Test
  void whatWaitsWhenTheManagerEndsIsAnswered() {
    CompletionStage<String> waiting = open.track(new CompletableFuture<>());
    open.close();
    isRefused(waiting);
    isRefused(open.track(new CompletableFuture<>()));
  }

  /** Otherwise a write would hang for half a minute if its leader has lost the quorum. */
  @Test
  void whatIsOpenCanBeRefusedAndWhatComesLaterGoesOn() {
    CompletionStage<String> waiting = open.track(new CompletableFuture<>());
    open.failAll(new ApiException(503, "no leader"));
    assertThatThrownBy(asking(waiting)).hasMessageContaining("no leader");
    assertThat(open.track(new CompletableFuture<>()).toCompletableFuture()).isNotDone();
  }

  @Test
  void whatWasAnsweredStaysAsItIs() {
    CompletionStage<String> answer = open.track(CompletableFuture.completedStage("yes"));
    open.close();
    assertThat(answer.toCompletableFuture()).isCompletedWithValue("yes");
  }

  @Test
  void whoWaitsForAViewThatEndsIsToldInWords() {
    LiveView view = new LiveView();
    CompletionStage<?> waiting = open.track(view.whenReached(7));
    view.close();
    isRefused(waiting);
  }
}
