package io.skep.api;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.skep.api.health.Metrics;
import io.skep.api.health.MetricsSource;
import io.skep.api.health.MetricsSource.ManagerValues;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiServer;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.audit.replay.ReplayCheck;
import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.stats.LogGrowth;
import io.skep.diagnosis.conditions.DiskForecast;
import io.skep.model.spec.node.Reachability;
import io.skep.raft.Managers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Metrics are served on a port of their own, so that Prometheus needs no access to the API, which
 * has root privileges. They include the leader, the quorum, the state of nodes and the expiry of
 * certificates.
 */
final class MetricsTest extends ApiBench {
  private final ActorSystem<Void> actors =
      ActorSystem.create(
          Behaviors.empty(),
          "metrics",
          ConfigFactory.parseString("pekko { actor.provider = local, daemonic = on }")
              .withFallback(ConfigFactory.load()));

  private final Metrics metrics = new Metrics(new Shown());
  private boolean manages = true;

  private final class Shown implements MetricsSource {
    @Override
    public Optional<ManagerValues> managerValues() {
      List<Managers.Manager> managers =
          List.of(
              new Managers.Manager("m1", "a:1", true, Reachability.REACHABLE),
              new Managers.Manager("m2", "b:1", false, Reachability.UNREACHABLE),
              new Managers.Manager("m3", "c:1", false, Reachability.REACHABLE));
      return manages
          ? world
              .activeSwarm()
              .map(
                  swarm ->
                      new ManagerValues(
                          swarm.view().current(),
                          17,
                          true,
                          true,
                          managers,
                          Map.of("m2", Duration.ofMillis(-12_500)),
                          new ReplayCheck.Status(
                              2, 1, 40_000, Duration.ofMillis(1_500), Optional.of("tasks")),
                          new DiskForecast(
                              new LogGrowth(
                                  Duration.ofHours(1),
                                  2,
                                  600,
                                  Optional.of(new LogGrowth.Writer("web", 0.75))),
                              OptionalLong.of(5_000),
                              60_000,
                              RetentionSettings.of(ConfigFactory.load().getConfig("skep")))))
          : Optional.empty();
    }

    @Override
    public Map<String, Instant> certificates() {
      return Map.of("node", Instant.ofEpochSecond(1_800_000_000));
    }

    @Override
    public long networkRepairs() {
      return 3;
    }
  }

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    Router own =
        Router.builder()
            .post("/made", request -> CompletableFuture.completedFuture(ApiResponse.empty(201)))
            .get("/refused", request -> CompletableFuture.failedFuture(new ApiException(503, "no")))
            .get(
                "/thrown",
                request -> {
                  throw new ApiException(404, "none");
                })
            .build();
    routes.include(metrics.withTiming(own), (method, handler) -> handler);
  }

  @AfterEach
  void end() {
    actors.terminate();
    await(actors.getWhenTerminated());
  }

  private RawClient.Answer ask(String path) throws IOException {
    Router routes = Router.builder().get("/metrics", metrics::handleScrape).build();
    var any = (ListenAddress.Tcp) ListenAddress.parse("tcp://0.0.0.0:0");
    try (ApiServer server = ApiServer.startPublic(actors, any, routes)) {
      int port = ((ListenAddress.Tcp) server.addresses().getFirst()).port();
      try (RawClient reader = RawClient.connect(ListenAddress.parse("tcp://127.0.0.1:" + port))) {
        return reader.get(path);
      }
    }
  }

  @Test
  void aPortOfItsOwnShowsHowTheSwarmIs() throws IOException {
    RawClient.Answer answer = ask("/metrics");

    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.body().lines())
        .contains(
            "skep_nodes{state=\"ready\"} 1.0",
            "skep_nodes{state=\"down\"} 0.0",
            "skep_leader 1.0",
            "skep_majority 1.0",
            "skep_managers{reachability=\"reachable\"} 2.0",
            "skep_managers{reachability=\"unreachable\"} 1.0",
            "skep_network_repairs_total 3.0",
            "skep_replay_difference 1.0",
            "skep_replay_events_total 40000.0",
            "skep_replay_seconds_total 1.5",
            "skep_clock_ahead_seconds{node=\"m2\"} -12.5",
            "skep_certificate_expiry_timestamp_seconds{certificate=\"node\"} 1.8E9");
  }

  @Test
  void nothingElseIsServedThere() throws IOException {
    for (String path : List.of("/info", "/containers/json", "/v1.41/info", "/skep/v1/health")) {
      assertThat(ask(path).status()).as(path).isEqualTo(404);
    }
  }

  @Test
  void aWorkerSaysNothingOfTheSwarm() throws IOException {
    manages = false;

    assertThat(ask("/metrics").body())
        .contains("skep_certificate_expiry_timestamp_seconds{", "jvm_memory_used_bytes")
        .doesNotContain("skep_nodes", "skep_leader", "skep_majority");
  }

  @Test
  void answersAreTimedByWhatCameOfThem() throws IOException {
    client.request("POST", "/made").answer("POST");
    client.get("/refused");
    client.get("/thrown");
    metrics.recordJournalWrite(TimeUnit.MILLISECONDS.toNanos(3));

    assertThat(ask("/metrics").body().lines())
        .contains(
            "skep_request_duration_seconds_count{code=\"201\",method=\"POST\"} 1",
            "skep_request_duration_seconds_count{code=\"503\",method=\"GET\"} 1",
            "skep_request_duration_seconds_count{code=\"404\",method=\"GET\"} 1",
            "skep_journal_write_duration_seconds_bucket{le=\"0.0025\"} 0",
            "skep_journal_write_duration_seconds_bucket{le=\"0.005\"} 1");
  }
}
