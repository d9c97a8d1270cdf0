package io.skep.api.health;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.openapi.OpenApi;
import io.skep.diagnosis.health.HostRemedies;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.leader.DutyStatus;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Serves {@code health}, {@code metrics} and {@code openapi.json} under {@code /skep/v1/}. */
public final class HealthRoutes {
  private final Health health;
  private final Metrics metrics;
  private final HealthVisibility visibility; // hides what the client may not read
  private final Supplier<List<DutyStatus>> duties; // the leader's control loops; else empty
  private final Supplier<List<String>> warnings; // these do not degrade the status

  public HealthRoutes(
      Health health,
      Metrics metrics,
      Supplier<List<String>> warnings,
      Supplier<List<DutyStatus>> duties,
      HealthVisibility visibility) {
    this.visibility = visibility;
    this.duties = duties;
    this.warnings = warnings;
    this.health = health;
    this.metrics = metrics;
  }

  public Router.Builder addTo(Router.Builder routes) {
    return routes
        .get("/skep/v1/health", this::health)
        .get("/skep/v1/metrics", metrics::handleScrape)
        .get("/skep/v1/openapi.json", HealthRoutes::openApi);
  }

  /**
   * Responds with the status of each component in {@code parts}, and a command to try in {@code
   * next}. All problems are also joined in {@code message}, the field for errors in Docker's API.
   */
  private CompletionStage<ApiResponse> health(ApiRequest request) {
    return health
        .checkComponents()
        .thenApply(HostRemedies::causesFirst)
        .thenApply(
            statuses -> {
              statuses.replaceAll(
                  (component, message) -> visibility.redact(request, component, message));
              List<String> problems =
                  statuses.values().stream().filter(message -> !message.equals(Health.OK)).toList();
              ObjectNode json = JsonNodeFactory.instance.objectNode();
              json.put("status", problems.isEmpty() ? Health.OK : "degraded");
              if (!problems.isEmpty()) {
                json.put("message", String.join("\n", problems));
                statuses.entrySet().stream()
                    .filter(component -> !component.getValue().equals(Health.OK))
                    .map(
                        component ->
                            HostRemedies.suggestedCommand(component.getKey(), component.getValue()))
                    .limit(1)
                    .forEach(json.putArray("next")::add);
              }
              ObjectNode statusJson = json.putObject("parts");
              statuses.forEach(statusJson::put);
              Stream.concat(warnings.get().stream(), visibility.volumeWarnings(request).stream())
                  .forEach(warning -> json.withArrayProperty("warnings").add(warning));
              duties
                  .get()
                  .forEach(duty -> json.withArrayProperty("duties").addPOJO(redact(request, duty)));
              visibility
                  .quorumWarning(request, Health.OK.equals(statuses.get("leader")))
                  .ifPresent(warning -> json.withArrayProperty("warnings").add(warning));
              addVerdicts(json, "nodes", visibility.unhealthyNodes(request));
              addVerdicts(json, "services", visibility.unhealthyServices(request).entrySet());
              return ApiResponse.json(problems.isEmpty() ? 200 : 503, json);
            });
  }

  private static void addVerdicts(
      ObjectNode json, String field, Collection<Map.Entry<String, HealthVerdict>> verdicts) {
    verdicts.forEach(
        each ->
            json.withArrayProperty(field)
                .addObject()
                .put("name", each.getKey())
                .set("health", Verdicts.json(each.getValue())));
  }

  private DutyStatus redact(ApiRequest request, DutyStatus duty) {
    return visibility.canReadAllServices(request)
        ? duty
        : new DutyStatus(duty.name(), duty.state(), duty.failures(), null);
  }

  private static CompletionStage<ApiResponse> openApi(ApiRequest request) {
    return CompletableFuture.completedFuture(
        new ApiResponse(
            200,
            Optional.of("application/json"),
            List.of(),
            new ApiResponse.InMemory(OpenApi.document())));
  }
}
