package io.skep.api.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.access.Rights;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Query;
import io.skep.api.http.message.Headers;
import io.skep.model.Principal;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.ForecastBudget;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** Long computations wait for their turn, but only so many, and only while somebody waits. */
final class QueryPoolsTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final QueryPools questions =
      new QueryPools(Limits.DEFAULT.with(Limit.WAITING_QUESTIONS, 1));
  private final AtomicBoolean left = new AtomicBoolean();
  private final ApiRequest request =
      new ApiRequest(
          "1",
          Principal.user("root", 0),
          Instant.EPOCH,
          ApiVersion.MAXIMUM,
          false,
          "GET",
          "/",
          Map.of(),
          "",
          Query.NONE,
          Headers.NONE,
          ByteString.emptyByteString(),
          left::get,
          Rights.ALL,
          null);

  @Test
  void oneTooManyIsRefusedAndOneWhoseClientHasLeftIsSkipped() {
    CompletableFuture<String> begun = new CompletableFuture<>();
    CompletableFuture<String> end = new CompletableFuture<>();
    var running =
        questions.submit(
            QueryPools.Kind.PAST,
            request,
            () -> {
              begun.complete("");
              return end.join();
            });
    assertThat(begun).succeedsWithin(LONG);
    var waiting = questions.submit(QueryPools.Kind.PAST, request, () -> "computed");

    assertThat(questions.submit(QueryPools.Kind.PAST, request, () -> "computed"))
        .failsWithin(LONG)
        .withThrowableThat()
        .withMessageContaining("skep.limits.waiting-questions");
    assertThat(questions.submit(QueryPools.Kind.PLANS, request, () -> "computed"))
        .succeedsWithin(LONG);
    left.set(true);
    end.complete("");

    assertThat(running).succeedsWithin(LONG);
    assertThat(waiting).failsWithin(LONG).withThrowableThat().withMessageContaining("closed");
  }

  @Test
  void aPlanEndsWhenItsClientLeavesOrItsTimeIsUp() {
    ForecastBudget effort = questions.planBudget(request);
    assertThat(
            new QueryPools(Limits.DEFAULT.with(Limit.PLAN_TIME, 0))
                .planBudget(request)
                .shouldContinue()
                .getAsBoolean())
        .isFalse();
    left.set(true);
    assertThatThrownBy(effort.shouldContinue()::getAsBoolean).isInstanceOf(ApiException.class);
  }
}
