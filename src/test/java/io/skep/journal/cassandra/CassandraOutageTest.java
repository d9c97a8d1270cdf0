package io.skep.journal.cassandra;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.JournalUnavailableException.Reason;
import io.skep.testbed.Wait;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If Cassandra hangs or stops, writes fail with a clear error, and no acknowledged event is lost.
 */
@Tag("cassandra")
@Tag("exhaustive")
final class CassandraOutageTest {
  private static CassandraServer server;
  private final String keyspace = CassandraSettings.keyspace();

  @BeforeAll
  static void start() {
    server = CassandraServer.ofItsOwn();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void aStoppedCassandraRefusesWritesWithTheReasonAndRecoversByItself() {
    try (var manager = new TestManager(server, keyspace, "m1").elected(1)) {
      manager.write("a", 1, "acknowledged");
      server.pause();
      var held = manager.offer("a", 2, "in doubt");
      assertUnavailable(held);
      assertUnavailable(manager.offer("b", 1, "never taken"));
      assertThat(manager.journal().whyUnavailable()).isPresent();
      assertThat(manager.journal().whenLeading())
          .as("nobody recovers meanwhile")
          .isCompletedExceptionally();
      assertThat(manager.journal().leadership().isReady()).as("still leads").isTrue();

      server.resume();
      awaitAvailable(manager);
      // The doubtful write is settled before any new one. It is stored, unless a periodic check met
      // the silence first and it was never sent.
      manager.write("c", 1, "after");
      assertThat(manager.texts().subList(1, manager.texts().size()))
          .isIn(
              List.of("2 acknowledged", "3 in doubt", "4 after"),
              List.of("2 acknowledged", "3 after"));
      try (var other = new TestManager(server, keyspace, "m2")) {
        other.awaitIndex(manager.log().lastIndex());
        assertThat(other.texts()).isEqualTo(manager.texts());
      }
    }
  }

  @Test
  void aShortSilenceIsWaitedOut() {
    try (var manager = new TestManager(server, keyspace, "m1").elected(1)) {
      manager.write("a", 1, "one");
      server.pause();
      var held = manager.offer("a", 2, "two");
      server.resume();
      assertThat(held.orTimeout(60, TimeUnit.SECONDS)).isNotCompletedExceptionally();
      held.join();
      assertThat(manager.payloadsOf("a")).containsExactly("one", "two");
    }
  }

  @Test
  void aKilledCassandraLosesNothingThatWasAcknowledged() {
    try (var leader = new TestManager(server, keyspace, "m1").elected(1);
        var follower = new TestManager(server, keyspace, "m2")) {
      int number = 0;
      for (int i = 0; i < 50; i++) {
        leader.write("a", ++number, "a-" + number);
      }
      server.kill();
      assertUnavailable(leader.offer("a", ++number, "a-" + number));
      server.start();
      awaitAvailable(leader);
      assertThat(leader.payloadsOf("a")).startsWith("a-1").hasSizeGreaterThanOrEqualTo(50);
      leader.write("b", 1, "after");
      follower.awaitIndex(leader.log().lastIndex());
      assertThat(follower.texts()).isEqualTo(leader.texts()).last().asString().endsWith("after");
    }
  }

  @Test
  void aManagerThatStartsBeforeCassandraLeadsOnceItIsThere() {
    server.kill();
    try (var manager = new TestManager(server, keyspace, "m1")) {
      manager.won(1);
      await().until(() -> manager.journal().whyUnavailable().isPresent());
      assertUnavailable(manager.offer("a", 1, "too early"));
      server.start();
      manager.elected(1);
      awaitAvailable(manager);
      manager.write("a", 1, "one");
      assertThat(manager.payloadsOf("a")).containsExactly("one");
    }
  }

  /**
   * While a host boots, names may not resolve yet. The driver would then drop the contact points
   * and silently connect to 127.0.0.1, where there may be another database.
   */
  @Test
  void aDatabaseWhoseNameIsNotKnownIsNotTakenForALocalOne() {
    var nobody =
        ConfigFactory.parseString("skep.cassandra.contact-points = [\"nobody.invalid:9042\"]");
    try (var manager = new TestManager(server, keyspace, "m1", nobody)) {
      await().until(() -> manager.notConnected().startsWith("nobody.invalid"));
    }
  }

  private static void assertUnavailable(CompletableFuture<Void> write) {
    assertThatThrownBy(() -> Wait.await(write))
        .cause()
        .isInstanceOfSatisfying(
            JournalUnavailableException.class,
            why -> {
              assertThat(why.reason()).isEqualTo(Reason.DATABASE);
              assertThat(why).hasMessageContaining(server.contactPoint());
            });
  }

  private static void awaitAvailable(TestManager manager) {
    await()
        .until(
            () ->
                manager.journal().whyUnavailable().isEmpty()
                    && manager.journal().whenLeading().isDone());
  }
}
