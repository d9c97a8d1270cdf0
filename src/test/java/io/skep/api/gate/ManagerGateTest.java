package io.skep.api.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Rights;
import io.skep.api.GoldenSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Handler;
import io.skep.api.http.Query;
import io.skep.api.http.message.Headers;
import io.skep.api.resource.LimitedReads;
import io.skep.api.swarm.SwarmInfoSection;
import io.skep.ca.UnlockKey;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/**
 * When a manager becomes a worker, waiting read requests such as {@code docker info} and {@code
 * docker service ls} are answered according to the new role.
 */
final class ManagerGateTest {
  private final CompletableFuture<Void> waiting = new CompletableFuture<>();
  private final Demoted node = new Demoted(waiting);
  private final ManagerGate gate = new ManagerGate(node);

  private static ApiRequest request() {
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
        new Headers(List.of()),
        ByteString.emptyByteString());
  }

  private void demote() {
    node.manages = false;
    waiting.completeExceptionally(new ApiException(503, "ceased"));
  }

  private ApiResponse services() {
    var _ = gate.activeSwarm();
    return ApiResponse.text(200, "services");
  }

  @Test
  void aReadThatWaitedIsRefusedAsAWorkerRefusesIt() {
    Handler services = request -> CompletableFuture.completedFuture(services());
    var answer = gate.consistentRead(services).handle(request()).toCompletableFuture();
    assertThat(answer).isNotDone();
    demote();
    assertThatThrownBy(answer::join).hasMessageContaining(ManagerGate.WORKER);
  }

  /** It can win an election, and get the requests of other managers, before it has started. */
  @Test
  void aRequestWaitsForADaemonThatStarts() {
    node.manages = false;
    node.started = new CompletableFuture<>();
    waiting.complete(null);
    Handler services = request -> CompletableFuture.completedFuture(services());
    var answer = gate.consistentRead(services).handle(request()).toCompletableFuture();
    assertThat(answer).isNotDone();
    node.manages = true;
    node.started.complete(true);
    assertThat(answer.join().status()).isEqualTo(200);
  }

  /** The leader knows nothing of the client's limits. */
  @Test
  void aLimitedListIsNeverPassedToTheLeader() {
    ApiRequest limited = request().withReadRights(new Rights(List.of()));
    waiting.complete(null);
    Handler list =
        LimitedReads.localIfRestricted(
            gate, request -> CompletableFuture.completedFuture(services()));
    assertThat(list.handle(limited).toCompletableFuture().join().status()).isEqualTo(200);
    assertThat(node.reads).isEmpty();
    var _ = list.handle(request());
    assertThat(node.reads).hasSize(1);
  }

  @Test
  void infoSpeaksOfTheWorkerThatTheNodeIsNow() {
    CompletableFuture<JsonNode> info =
        new SwarmInfoSection(node, List::of).infoSection(ApiVersion.MAXIMUM).toCompletableFuture();
    assertThat(info).isNotDone();
    demote();
    assertThat(info.join().path("ControlAvailable").asBoolean()).isFalse();
    assertThat(info.join().path("Error").asText()).isEmpty();
  }

  @Test
  void whileItManagesItSaysWhatIsWrong() {
    var info =
        new SwarmInfoSection(node, List::of).infoSection(ApiVersion.MAXIMUM).toCompletableFuture();
    waiting.completeExceptionally(new ApiException(503, "ceased"));
    assertThat(info.join().path("Error").asText()).isEqualTo("ceased");
  }

  /** A manager whose reads wait for a leader until it becomes a worker. */
  private static final class Demoted implements SwarmLifecycle {
    private final ActiveSwarm swarm;
    private final List<ApiRequest> reads = new ArrayList<>();
    private boolean manages = true;
    private CompletableFuture<Boolean> started = CompletableFuture.completedFuture(true);

    Demoted(CompletionStage<Void> upToDate) {
      ActiveSwarm alone = GoldenSwarm.founded().activeSwarm().orElseThrow();
      this.swarm =
          new ActiveSwarm(
              alone.view(),
              alone.commands(),
              alone.logs(),
              alone.networkCheck(),
              alone.history(),
              alone.secretBox(),
              alone.externalCas(),
              alone.refusals(),
              new Waiting(upToDate, reads),
              alone.ids());
    }

    @Override
    public CompletionStage<?> membershipKnown() {
      return started;
    }

    @Override
    public LocalNodeState state() {
      return LocalNodeState.ACTIVE;
    }

    @Override
    public Optional<ActiveSwarm> activeSwarm() {
      return Optional.of(swarm).filter(each -> manages);
    }

    @Override
    public void addListener(Consumer<ActiveSwarm> newcomers) {}

    @Override
    public void removeListener(Consumer<ActiveSwarm> newcomers) {}

    @Override
    public LocalNodeStatus localStatus() {
      return LocalNodeStatus.of(new NodeId("n1"), "10.0.0.1");
    }

    @Override
    public CompletionStage<NodeId> init(SwarmInit request, Meta meta) {
      throw new UnsupportedOperationException("init");
    }

    @Override
    public CompletionStage<NodeId> forceNewCluster(SwarmInit request, Meta meta) {
      throw new UnsupportedOperationException("forceNewCluster");
    }

    @Override
    public CompletionStage<Void> join(SwarmJoin request, Meta meta) {
      throw new UnsupportedOperationException("join");
    }

    @Override
    public CompletionStage<Void> unlock(UnlockKey key) {
      throw new UnsupportedOperationException("unlock");
    }

    @Override
    public CompletionStage<Void> leave(boolean force, Meta meta) {
      throw new UnsupportedOperationException("leave");
    }
  }

  private record Waiting(CompletionStage<Void> upToDate, List<ApiRequest> reads)
      implements LeaderClient {
    @Override
    public CompletionStage<ApiResponse> runOnLeader(ApiRequest request, Handler here) {
      return upToDate.thenCompose(there -> here.handle(request));
    }

    @Override
    public CompletionStage<ApiResponse> read(ApiRequest request, Handler here) {
      reads.add(request);
      return runOnLeader(request, here);
    }

    @Override
    public Optional<String> staleReason() {
      return Optional.empty();
    }
  }
}
