package io.skep.api.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Wait;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Many readers share one request to the leader at a time. None gets a result from before its own
 * request.
 */
final class ReadIndexQueryTest {
  private static final InetSocketAddress LEADER = InetSocketAddress.createUnresolved("m1", 2377);

  private final BlockingQueue<CompletableFuture<OptionalLong>> asked = new LinkedBlockingQueue<>();
  private final ReadIndexQuery readIndexQuery =
      new ReadIndexQuery(
          () -> Optional.of(LEADER),
          leader -> {
            CompletableFuture<OptionalLong> answer = new CompletableFuture<>();
            asked.add(answer);
            return answer;
          });

  private CompletableFuture<OptionalLong> sent() throws InterruptedException {
    return Optional.ofNullable(asked.poll(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .orElseThrow();
  }

  @Test
  void whoComesWhileOneIsAskedSharesTheNextQuestion() throws InterruptedException {
    var first = readIndexQuery.query().toCompletableFuture();
    var second = readIndexQuery.query().toCompletableFuture();
    var third = readIndexQuery.query().toCompletableFuture();
    sent().complete(OptionalLong.of(7));
    assertThat(first.join()).hasValue(7);
    assertThat(second).as("an answer to an earlier question may be too old").isNotDone();
    sent().complete(OptionalLong.of(9));
    assertThat(second.join()).hasValue(9);
    assertThat(third.join()).hasValue(9);
    assertThat(asked).isEmpty();
  }

  @Test
  void aLeaderThatStandsStillIsNotWaitedForOnceAnotherMayLead() throws InterruptedException {
    var first = readIndexQuery.query().toCompletableFuture();
    var second = readIndexQuery.query().toCompletableFuture();
    var late = sent();
    readIndexQuery.abortInFlight();
    assertThat(first.join()).isEmpty();
    sent().complete(OptionalLong.of(3));
    late.complete(OptionalLong.of(1));
    assertThat(second.join()).hasValue(3);
  }

  @Test
  void aLeaderThatFailsSaysNothing() throws InterruptedException {
    var told = readIndexQuery.query().toCompletableFuture();
    sent().completeExceptionally(new IllegalStateException("connection reset"));
    assertThat(told.join()).isEmpty();
  }
}
