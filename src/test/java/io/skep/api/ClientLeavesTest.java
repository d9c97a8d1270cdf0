package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.audit.AuditRoutes;
import io.skep.api.audit.AuditSource;
import io.skep.api.audit.StatsRoutes;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.Handler;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.audit.history.EventHistory;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.testdata.Life;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Specs;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Requests that read the history end at their next read once the client has left. */
final class ClientLeavesTest extends ApiBench {
  private static final String ENDED = "the client has closed its side of the connection";

  private final MemoryLog log = new MemoryLog();
  private volatile BooleanSupplier left = () -> false;

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    log.write("service|s1", new ServiceCreated(Specs.service("web", 1)), Cause.command("r1", "t"));
    Optional<AuditSource> audit =
        Optional.of(new AuditSource(new EventHistory(log), log.view(), log::lastIndex));
    Router.Builder own = Router.builder();
    new StatsRoutes(world, () -> audit).addTo(own);
    new AuditRoutes(world, () -> audit, Thread::startVirtualThread).addTo(own);
    SkepApiRoutes.add(own, world, KEYS_KEPT, Thread::startVirtualThread);
    routes.include(own.build(), (method, handler) -> leaving(handler));
    super.serve(routes, local);
  }

  @Test
  void statisticsEndAfterTheyHaveBegun() throws IOException {
    left = () -> log.reads() > 0;

    assertThat(client.get("/skep/v1/stats?since=2026-01-01T00:00:00Z").body()).contains(ENDED);
    assertThat(log.reads()).isOne();
  }

  @Test
  void soDoTheOtherReadersOfTheHistory() throws IOException {
    String spec = "{\"Name\":\"web\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"a\"}}}";
    assertThat(client.ask("POST", "/services/create", spec).status()).isEqualTo(201);
    for (String path :
        List.of(
            "why/service/web",
            "services/web/revisions",
            "history/service/web",
            "events?since=1d")) {
      left = () -> false;
      RawClient.Answer answer = client.get("/skep/v1/" + path);
      assertThat(answer.status()).as(answer.body()).isEqualTo(200);
      left = () -> true;
      assertThat(client.get("/skep/v1/" + path).body()).as(path).contains(ENDED);
    }
  }

  /** The command line always sends {@code after}. */
  @Test
  void eventsSinceAMomentAreNotSearchedFromTheStartOfTheLog() throws IOException {
    for (int day = 1; day <= 200; day++) {
      Meta meta =
          new Meta(
              Life.START.plus(Duration.ofDays(day)),
              Principal.system("t"),
              Cause.command("r", "t"));
      log.write("service|s1", new Recorded<>(meta, new ServiceUpdated(Specs.service("web", day))));
    }
    Instant since = Life.START.plus(Duration.ofDays(200));

    assertThat(client.get("/skep/v1/events?after=0&since=" + since).body())
        .containsOnlyOnce("data:");
    assertThat(log.eventsRead()).isLessThan(30);
  }

  private Handler leaving(Handler handler) {
    return sent ->
        handler.handle(
            new ApiRequest(
                sent.id(),
                sent.principal(),
                sent.receivedAt(),
                sent.version(),
                sent.versioned(),
                sent.method(),
                sent.path(),
                sent.variables(),
                sent.rawQuery(),
                sent.query(),
                sent.headers(),
                sent.body(),
                left,
                sent.readRights(),
                sent.attachment()));
  }
}
