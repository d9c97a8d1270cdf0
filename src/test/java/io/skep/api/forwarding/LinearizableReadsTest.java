package io.skep.api.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.ForwardedApi;
import io.skep.api.http.Handler;
import io.skep.api.http.Query;
import io.skep.api.http.message.Headers;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.Specs;
import io.skep.state.LiveView;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/**
 * Reads must see all earlier writes. So they wait while a manager still reads the log after its
 * start, and a leader without a quorum does not answer them.
 */
final class LinearizableReadsTest {
  private static final InetSocketAddress LEADER = InetSocketAddress.createUnresolved("m2", 2377);

  private final LiveView view = new LiveView();
  private final InMemoryCommands commands = new InMemoryCommands(view);
  private final Handler here = request -> answer("here, " + view.current().nodes().size());

  private volatile OptionalLong leads = OptionalLong.empty();
  private volatile OptionalLong leaderSays = OptionalLong.empty();
  private volatile boolean hopeless;

  private static CompletableFuture<ApiResponse> answer(String words) {
    return CompletableFuture.completedFuture(ApiResponse.text(200, words));
  }

  private LinearizableReads reads(Duration catchUp) {
    return new LinearizableReads(
        () -> CompletableFuture.completedFuture(leads),
        new ReadIndexQuery(
            () -> Optional.of(LEADER), leader -> CompletableFuture.completedFuture(leaderSays)),
        new ReadIndexWait(view, catchUp),
        request -> answer("the leader").thenApply(ForwardedRequest.Answered::new),
        new Leaderless());
  }

  /** Waits for a leader without limit, unless the test ends it. */
  private final class Leaderless implements LinearizableReads.WaitPolicy {
    @Override
    public long deadline() {
      return System.nanoTime() + TimeUnit.DAYS.toNanos(1);
    }

    @Override
    public boolean shouldFailEarly() {
      return hopeless;
    }

    @Override
    public ApiException noLeaderError() {
      return new ApiException(503, LeaderRoute.NO_LEADER);
    }
  }

  private void join(String node) {
    commands.node(
        new NodeId(node),
        new JoinNode(Specs.node("active", Map.of()), null, Specs.status(true), null),
        new Meta(Instant.EPOCH, Principal.user("root", 0), Cause.command("c", "a test")));
  }

  private static ApiRequest request(Map<String, String> headers) {
    return new ApiRequest(
        "r",
        Principal.user("root", 0),
        Instant.EPOCH,
        ApiVersion.MAXIMUM,
        true,
        "GET",
        "/services",
        Map.of(),
        "",
        Query.parse(""),
        new Headers(
            headers.entrySet().stream()
                .map(each -> new Headers.Header(each.getKey(), each.getValue()))
                .toList()),
        ByteString.emptyByteString());
  }

  private CompletableFuture<String> read(LinearizableReads linearizableReads) {
    return linearizableReads
        .answer(request(Map.of()), here)
        .thenApply(answer -> ((ApiResponse.InMemory) answer.body()).bytes().utf8String())
        .toCompletableFuture();
  }

  @Test
  void aLeaderAnswersOnceItsViewHoldsTheWholeLog() {
    join("n1");
    leads = OptionalLong.of(2);
    var read = read(reads(Duration.ZERO)); // the leader asks no other manager
    assertThat(read).isNotDone();
    join("n2");
    assertThat(read.join()).isEqualTo("here, 2");
  }

  /**
   * A read that began before this manager was elected must be answered when it leads, and not wait
   * for another leader until its timeout.
   */
  @Test
  void whoWaitsForALeaderIsAnsweredOnceThisManagerLeads() {
    join("n1");
    var read = read(reads(Duration.ofDays(1)));
    assertThat(read).isNotDone();
    leads = OptionalLong.of(1);
    assertThat(read.join()).isEqualTo("here, 1");
  }

  @Test
  void whoFollowsAnswersOnceItsViewHoldsWhatTheLeaderHas() {
    leaderSays = OptionalLong.of(1);
    var read = read(reads(Duration.ofDays(1)));
    assertThat(read).isNotDone();
    join("n1");
    assertThat(read.join()).isEqualTo("here, 1");
  }

  @Test
  void theLeaderAnswersForWhoDoesNotFollow() {
    leaderSays = OptionalLong.of(1);
    var slow = reads(Duration.ofMillis(1));
    assertThat(read(slow).join()).isEqualTo("the leader");
    hopeless = true;
    assertThatThrownBy(() -> slow.upToDate().toCompletableFuture().join())
        .hasMessageContaining("has not caught up");
  }

  /** A team's deploy through a follower once failed when the leader changed. */
  @Test
  void whatOnlyThisManagerCanAnswerWaitsForItToCatchUp() {
    leaderSays = OptionalLong.of(1);
    var slow = reads(Duration.ofMillis(1));
    assertThat(read(slow).join()).isEqualTo("the leader");
    var waiting = slow.upToDate().toCompletableFuture();
    assertThat(waiting).isNotDone();
    join("n1");
    waiting.join();
  }

  @Test
  void whereNobodyLeadsNothingIsSaidOfTheSwarm() {
    join("n1");
    var linearizableReads = reads(Duration.ofDays(1));
    var read = read(linearizableReads);
    assertThat(read).isNotDone();
    hopeless = true;
    assertThatThrownBy(read::join).hasMessageContaining("The swarm does not have a leader");
    assertThatThrownBy(() -> linearizableReads.upToDate().toCompletableFuture().join())
        .hasMessageContaining("The swarm does not have a leader");
  }

  @Test
  void whoWasTakenForTheLeaderSaysSoAtOnce() {
    leaderSays = OptionalLong.of(0);
    var passedOn = request(Map.of(ForwardedApi.PRINCIPAL_HEADER, "user:root(0)"));
    assertThatThrownBy(
            () -> reads(Duration.ofDays(1)).answer(passedOn, here).toCompletableFuture().join())
        .hasCauseInstanceOf(ApiException.class)
        .hasMessageContaining("this manager does not lead");
  }
}
