package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.model.UrlText;
import io.skep.model.data.SparedVolumes;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Handles {@code docker volume prune}. Since API 1.42, named volumes are kept unless {@code all} is
 * set. Removes volumes one by one if Docker Engine is older, or if services need some of them.
 */
final class VolumePruning implements Handler {

  private static final ApiVersion ALL_FILTER_VERSION = new ApiVersion(1, 42);
  private static final Set<String> TRUE = Set.of("1", "true");

  /** The generated names of anonymous volumes. Newer engines also label these volumes. */
  private static final Pattern ANONYMOUS_NAME = Pattern.compile("[0-9a-f]{64}");

  private static final String ANONYMOUS_LABEL = "com.docker.volume.anonymous";

  private final EngineProxy engineProxy;

  // Returns the volumes that services need, given whether the prune includes named volumes.
  private final Function<Boolean, CompletionStage<SparedVolumes>> neededVolumes;

  VolumePruning(
      EngineProxy engineProxy, Function<Boolean, CompletionStage<SparedVolumes>> neededVolumes) {
    this.engineProxy = engineProxy;
    this.neededVolumes = neededVolumes;
  }

  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    List<String> allFilter = request.filters(400).get("all"); // 400: the status if malformed
    boolean includeNamed =
        engineProxy.responseVersion(request).compareTo(ALL_FILTER_VERSION) < 0
            || (allFilter != null && TRUE.containsAll(allFilter));
    return neededVolumes
        .apply(includeNamed)
        .thenCompose(
            needed ->
                engineProxy
                    .needsEmulation(request.version(), ALL_FILTER_VERSION)
                    .thenCompose(
                        engineTooOld ->
                            engineTooOld || !needed.isEmpty()
                                ? prune(request, engineTooOld, includeNamed, needed)
                                : forward(request, request.rawQuery())));
  }

  private CompletionStage<ApiResponse> forward(ApiRequest request, String query) {
    return RelayedRequests.send(engineProxy, request, query, request.body())
        .thenApply(RelayedRequests::toResponse);
  }

  private CompletionStage<ApiResponse> prune(
      ApiRequest request, boolean engineLacksAll, boolean includeNamed, SparedVolumes needed) {
    Map<String, List<String>> filters = new HashMap<>(request.filters(400));
    filters.remove("all");
    if ((includeNamed && needed.isEmpty())
        || !Set.of("label", "label!").containsAll(filters.keySet())) {
      return forward(
          request,
          engineLacksAll
              ? filterQuery(filters)
              : request.rawQuery()); // The engine rejects an unknown filter itself.
    }
    List<String> excludedLabels = filters.getOrDefault("label!", List.of());
    Map<String, List<String>> listFilters = new HashMap<>(filters);
    listFilters.remove("label!");
    listFilters.put("dangling", List.of("true"));
    return read(request, "/volumes?" + filterQuery(listFilters))
        .thenCombine(
            read(request, "/system/df"),
            (volumes, usage) ->
                prunable(volumes.path("Volumes"), includeNamed, excludedLabels, sizes(usage)))
        .thenCompose(sizes -> removeAll(request, includeNamed, sizes));
  }

  private static String filterQuery(Map<String, List<String>> filters) {
    String json = Json.line(filters).utf8String().strip();
    return "filters=" + UrlText.encode(json);
  }

  private CompletionStage<JsonNode> read(ApiRequest request, String path) {
    return engineProxy
        .get(request.version(), path)
        .thenApply(
            response -> {
              try {
                JsonNode body = Json.tree(response.body());
                if (response.head().status() != 200) {
                  throw new ApiException(response.head().status(), body.path("message").asText());
                }
                return body;
              } catch (IOException malformed) {
                throw new ApiException(502, path + ": the engine's answer is no JSON");
              }
            });
  }

  private static Map<String, Long> sizes(JsonNode usage) {
    Map<String, Long> sizes = new HashMap<>();
    for (JsonNode volume : usage.path("Volumes")) {
      sizes.put(volume.path("Name").asText(), volume.at("/UsageData/Size").asLong(0));
    }
    return sizes;
  }

  /** Returns sizes by name. Like the engine, skips volumes with options or a non-local driver. */
  private static Map<String, Long> prunable(
      JsonNode volumes,
      boolean includeNamed,
      List<String> excludedLabels,
      Map<String, Long> sizes) {
    Map<String, Long> prunable = new LinkedHashMap<>();
    for (JsonNode volume : volumes) {
      String name = volume.path("Name").asText();
      JsonNode labels = volume.path("Labels");
      boolean named = !labels.has(ANONYMOUS_LABEL) && !ANONYMOUS_NAME.matcher(name).matches();
      if ((includeNamed || !named)
          && volume.path("Driver").asText("local").equals("local")
          && volume.path("Options").isEmpty()
          && excludedLabels.stream().noneMatch(label -> hasLabel(labels, label))) {
        prunable.put(name, Math.max(0, sizes.getOrDefault(name, 0L)));
      }
    }
    return prunable;
  }

  private static boolean hasLabel(JsonNode labels, String label) {
    int equals = label.indexOf('=');
    return equals < 0
        ? labels.has(label)
        : labels.path(label.substring(0, equals)).asText("").equals(label.substring(equals + 1));
  }

  /** Removes the volumes, skipping those that the engine refuses because they are in use by now. */
  private CompletionStage<ApiResponse> removeAll(
      ApiRequest request, boolean includeNamed, Map<String, Long> volumes) {
    ObjectNode report = JsonNodeFactory.instance.objectNode();
    ArrayNode deleted = report.putArray("VolumesDeleted");
    report.put("SpaceReclaimed", 0L);
    CompletionStage<ObjectNode> done = CompletableFuture.completedStage(report);
    for (Map.Entry<String, Long> volume : volumes.entrySet()) {
      done =
          done.thenCompose(_ -> remove(request, includeNamed, volume.getKey()))
              .thenApply(
                  removed -> {
                    if (removed) {
                      deleted.add(volume.getKey());
                      long before = report.path("SpaceReclaimed").asLong();
                      report.put("SpaceReclaimed", before + volume.getValue());
                    }
                    return report;
                  });
    }
    return done.thenApply(finished -> ApiResponse.json(200, finished));
  }

  /** Rechecks first, because a deployment or volume move may have begun to need the volume. */
  private CompletionStage<Boolean> remove(ApiRequest request, boolean includeNamed, String name) {
    return neededVolumes
        .apply(includeNamed)
        .thenCompose(
            needed ->
                needed.contains(name)
                    ? CompletableFuture.completedStage(false)
                    : engineProxy
                        .delete(request.version(), "/volumes/" + name)
                        .thenApply(response -> response.head().status() == 204));
  }
}
