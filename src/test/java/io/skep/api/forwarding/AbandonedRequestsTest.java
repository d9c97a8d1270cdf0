package io.skep.api.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import io.skep.testbed.Wait;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A follower tells the leader of clients that have left, and the leader remembers the newest. */
final class AbandonedRequestsTest {
  private static final NodeId FOLLOWER = new NodeId("m2");

  private final AbandonedRequests abandoned = new AbandonedRequests();

  @Test
  void aFollowerNoticesThatItsClientHasLeft() {
    CompletableFuture<String> told = new CompletableFuture<>();
    AbandonedRequests.watch(new CompletableFuture<>(), () -> true, () -> told.complete(""));
    assertThat(told).succeedsWithin(Wait.TIMEOUT);
  }

  @Test
  void aNoticeEndsOnlyTheRequestOfItsSender() {
    abandoned.add(FOLLOWER, "1");
    assertThat(abandoned.has(FOLLOWER, "1")).isTrue();
    assertThat(abandoned.has(FOLLOWER, "2")).isFalse();
    assertThat(abandoned.has(new NodeId("m3"), "1")).isFalse();
  }

  @Test
  void oldNoticesAreForgotten() {
    for (int call = 0; call < 5_000; call++) {
      abandoned.add(FOLLOWER, Integer.toString(call));
    }
    assertThat(abandoned.has(FOLLOWER, "0")).isFalse();
    assertThat(abandoned.has(FOLLOWER, "4999")).isTrue();
  }
}
