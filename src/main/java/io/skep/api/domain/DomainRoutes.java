package io.skep.api.domain;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Kind;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.diagnosis.https.HttpsEndpoint;
import io.skep.diagnosis.https.ServedCertificate;
import io.skep.entity.service.Service;
import io.skep.model.Immutable;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TraefikRouters;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** {@code GET /skep/v1/domains}: the domains in Traefik labels, and the certificate of each. */
public final class DomainRoutes {
  private static final int MAX_DOMAINS = 500;
  private static final int MAX_CONCURRENT_HANDSHAKES = 32;

  private final ManagerGate gate;
  private final Semaphore handshakes = new Semaphore(MAX_CONCURRENT_HANDSHAKES);

  /** The queued or running TLS handshakes, by domain. Requests share them to bound their number. */
  private final Map<String, CompletableFuture<ServedCertificate>> pending =
      new ConcurrentHashMap<>();

  private record Site(String domain, String service, String stack) {}

  public DomainRoutes(ManagerGate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes.get("/skep/v1/domains", gate.consistentRead(this::list));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request) {
    SwarmView view = gate.activeSwarm().view().current();
    String stack = request.query().text("stack");
    String service = request.query().text("service");
    List<Site> sites =
        view.services().values().stream()
            .map(entry -> entry.value().spec())
            .filter(spec -> request.canRead(Kind.SERVICE, Immutable.sortedOrEmpty(spec.labels())))
            .flatMap(DomainRoutes::sites)
            .filter(site -> stack.isEmpty() || stack.equals(site.stack()))
            .filter(site -> service.isEmpty() || service.equals(site.service()))
            .distinct()
            .sorted(Comparator.comparing(Site::domain).thenComparing(Site::service))
            .toList();
    if (sites.size() > MAX_DOMAINS) {
      throw new ApiException(
          400,
          "domains: %d (expected: <= %d; name a stack or a service)"
              .formatted(sites.size(), MAX_DOMAINS));
    }
    ObjectNode response = Json.object();
    ArrayNode list = response.putArray("domains");
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (Site site : sites) {
      all =
          all.thenAcceptBoth(
              certificate(view, site.domain(), request.receivedAt()),
              (_, certificate) -> list.add(json(site, certificate)));
    }
    HttpsEndpoint.of(view) // the reverse proxy: the service that publishes port 443
        .map(HttpsEndpoint::service)
        .flatMap(name -> view.serviceNamed(name).flatMap(view::service))
        .map(Versioned::value)
        .filter(it -> request.canRead(Kind.SERVICE, Immutable.sortedOrEmpty(it.spec().labels())))
        .map(Service::name)
        .ifPresent(name -> response.put("proxy", name));
    return all.thenApply(_ -> ApiResponse.json(200, response));
  }

  private static Stream<Site> sites(ServiceSpec spec) {
    return TraefikRouters.domains(spec).stream()
        .map(
            domain ->
                new Site(
                    domain.name(),
                    String.valueOf(spec.name()),
                    spec.label(ServiceSpec.STACK_LABEL).orElse("")));
  }

  private CompletableFuture<ServedCertificate> certificate(
      SwarmView view, String domain, Instant now) {
    CompletableFuture<ServedCertificate> handshake =
        pending.computeIfAbsent(
            domain,
            _ ->
                CompletableFuture.supplyAsync(
                    () -> {
                      handshakes.acquireUninterruptibly();
                      try {
                        return HttpsEndpoint.certificate(view, domain, now);
                      } finally {
                        handshakes.release();
                      }
                    },
                    Thread::startVirtualThread));
    return handshake.whenComplete((_, _) -> pending.remove(domain, handshake));
  }

  private static ObjectNode json(Site site, ServedCertificate served) {
    ObjectNode json =
        Json.object()
            .put("domain", site.domain())
            .put("service", site.service())
            .put("stack", site.stack());
    ObjectNode certificate =
        json.putObject("certificate")
            .put("state", served.state().name().toLowerCase(Locale.ROOT))
            .put("summary", served.summary());
    Optional.ofNullable(served.notAfter())
        .ifPresent(
            end -> certificate.put("issuer", served.issuer()).put("notAfter", end.toString()));
    return json;
  }
}
