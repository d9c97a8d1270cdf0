package io.skep.api.health;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ImageDirectory;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.diagnosis.doctor.Check;
import io.skep.diagnosis.doctor.Doctor;
import io.skep.diagnosis.doctor.SocketChecks;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.model.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * {@code GET /skep/v1/doctor}: runs the diagnostic checks of this node for {@code skep doctor}.
 * {@code settings} supplies the Skep daemon's settings that differ from the defaults, and {@code
 * visibility} hides what the caller has no permission to read.
 */
public record DoctorRoute(
    Doctor doctor,
    Health health,
    SwarmLifecycle lifecycle,
    Supplier<Optional<? extends ExaminedNode>> node,
    EngineProxy engine,
    SocketChecks sockets,
    Supplier<Map<String, String>> settings,
    HealthVisibility visibility) {
  private static final int MAX_LISTED_SERVICES = 10;

  private record Report(
      String version, boolean manager, Map<String, String> settings, List<Check> checks) {}

  public void addTo(Router.Builder routes) {
    routes.get(
        "/skep/v1/doctor",
        request ->
            health
                .checkComponents()
                .thenApplyAsync(components -> report(request, components), doctor.executor()));
  }

  private ApiResponse report(ApiRequest request, Map<String, String> components) {
    try {
      String membership = lifecycle.state().toString().toLowerCase(Locale.ROOT);
      List<Check> checks = new ArrayList<>();
      for (Check each : doctor.examine(components, membership, this::engineState, node.get())) {
        checks.add(
            new Check(
                each.check(),
                each.status(),
                visibility.redact(request, each.check(), each.detail())));
      }
      doctor
          .checkLogGrowth(node.get(), visibility.canReadAllServices(request))
          .ifPresent(checks::add);
      if (visibility.canReadContainers(request) && Health.OK.equals(components.get("engine"))) {
        sockets.checkEngineSocketMounts(runningContainers()).ifPresent(checks::add);
      }
      checks.addAll(serviceChecks(visibility.unhealthyServices(request)));
      visibility
          .volumeWarnings(request)
          .forEach(message -> checks.add(new Check("volumes", "warning", message)));
      return ApiResponse.json(
          200,
          new Report(
              Release.CURRENT.version(),
              lifecycle.activeSwarm().isPresent(),
              settings.get(),
              checks));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(503, "this daemon is stopping");
    }
  }

  /** Reports unhealthy services, only as warnings because this node is not at fault. */
  private static List<Check> serviceChecks(SortedMap<String, HealthVerdict> unhealthy) {
    return unhealthy.entrySet().stream()
        .sorted(Comparator.comparing(each -> each.getValue().state()))
        .limit(MAX_LISTED_SERVICES)
        .map(
            each ->
                new Check(
                    "services",
                    "warning",
                    "%s is %s: %s. Run \"skep why %1$s\"."
                        .formatted(
                            each.getKey(), each.getValue().state(), each.getValue().reason())))
        .toList();
  }

  /** Returns an empty list if Docker Engine does not respond, which a separate check reports. */
  private List<SocketChecks.Container> runningContainers() {
    try {
      return Json.tree(
              engine
                  .get(ApiVersion.MAXIMUM, "/containers/json")
                  .toCompletableFuture()
                  .join()
                  .body())
          .valueStream()
          .map(DoctorRoute::container)
          .toList();
    } catch (IOException | CompletionException unreachable) {
      return List.of();
    }
  }

  private static SocketChecks.Container container(JsonNode listed) {
    Map<String, String> labels = new HashMap<>();
    listed.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
    // Names with an inner slash, such as /web/db, are aliases from container links.
    String name =
        listed
            .path("Names")
            .valueStream()
            .map(each -> each.asText().replaceFirst("^/", ""))
            .filter(each -> !each.contains("/"))
            .findFirst()
            .orElse(listed.path("Id").asText());
    return new SocketChecks.Container(
        name, labels, listed.path("Mounts").findValuesAsText("Source"));
  }

  private Doctor.EngineState engineState() throws IOException {
    JsonNode info =
        Json.tree(engine.get(ApiVersion.MAXIMUM, "/info").toCompletableFuture().join().body());
    return new Doctor.EngineState(
        info.path("ServerVersion").asText(),
        !info.at("/Swarm/LocalNodeState").asText("inactive").equals("inactive"),
        Stream.concat(
                Stream.of(Path.of(info.path("DockerRootDir").asText())),
                ImageDirectory.LOCAL.of(info).stream())
            .toList());
  }
}
