package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Query;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Reports disk usage in the format of API 1.52, which has totals for each type. Older engines list
 * all images, containers, volumes and build caches instead, so the totals are computed here.
 */
final class DiskUsage implements Handler {

  private static final ApiVersion TOTALS_VERSION = new ApiVersion(1, 52);
  private static final Set<String> ACTIVE_STATES = Set.of("running", "paused", "restarting");

  private static final List<Kind> KINDS =
      List.of(
          new Kind(
              "image",
              "Image",
              "Images",
              image -> image.path("Containers").asLong() > 0,
              image -> image.path("Size").asLong() - image.path("SharedSize").asLong()),
          new Kind(
              "container",
              "Container",
              "Containers",
              container -> ACTIVE_STATES.contains(container.path("State").asText()),
              container -> container.path("SizeRw").asLong()),
          new Kind(
              "volume",
              "Volume",
              "Volumes",
              volume -> volume.at("/UsageData/RefCount").asLong() > 0,
              volume -> Math.max(0, volume.at("/UsageData/Size").asLong())),
          new Kind(
              "build-cache",
              "BuildCache",
              "BuildCache",
              cache -> cache.path("InUse").asBoolean(),
              cache -> cache.path("Shared").asBoolean() ? 0 : cache.path("Size").asLong()));

  private final EngineProxy engineProxy;

  DiskUsage(EngineProxy engineProxy) {
    this.engineProxy = engineProxy;
  }

  /** The response is streamed, because an engine with many volumes may need minutes for it. */
  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    String query = request.rawQuery().isEmpty() ? "" : "?" + request.rawQuery();
    return engineProxy
        .needsEmulation(engineProxy.responseVersion(request), TOTALS_VERSION)
        .thenCombine(
            engineProxy.stream(request.version(), "/system/df" + query),
            (engineTooOld, response) -> {
              int status = response.head().status();
              Source<ByteString, NotUsed> body = response.body();
              return ApiResponse.stream(
                  status,
                  response.head().headers().value("Content-Type"),
                  engineTooOld && status == 200
                      ? body.fold(ByteString.emptyByteString(), ByteString::concat)
                          .map(lists -> Json.line(totals(Json.tree(lists), request.query())))
                      : body);
            });
  }

  private static ObjectNode totals(JsonNode lists, Query query) {
    boolean verbose = query.flag("verbose");
    List<String> types = query.all("type");
    ObjectNode usage =
        !verbose && lists instanceof ObjectNode all ? all : JsonNodeFactory.instance.objectNode();
    for (Kind kind : KINDS) {
      if (types.isEmpty() || types.contains(kind.type())) {
        usage.set(kind.responseName() + "Usage", kind.sum(lists, verbose));
      }
    }
    return usage;
  }

  /**
   * A type of object, with its names in the request's {@code type} parameter, in the response, and
   * in the engine's response. The totals are computed in the same way as by older clients.
   */
  private record Kind(
      String type,
      String responseName,
      String listName,
      Predicate<JsonNode> active,
      ToLongFunction<JsonNode> size) {

    ObjectNode sum(JsonNode lists, boolean verbose) {
      JsonNode items = lists.path(listName);
      long activeCount = 0;
      long total = 0;
      long reclaimable = 0;
      for (JsonNode item : items) {
        long bytes = size.applyAsLong(item);
        boolean used = active.test(item);
        activeCount += used ? 1 : 0;
        total += bytes;
        reclaimable += used ? 0 : bytes;
      }
      ObjectNode sum =
          JsonNodeFactory.instance
              .objectNode()
              .put("ActiveCount", activeCount)
              .put("TotalCount", items.size())
              .put("Reclaimable", reclaimable)
              // Layers shared by several images count once, which only the engine can compute.
              .put("TotalSize", type.equals("image") ? lists.path("LayersSize").asLong() : total);
      if (verbose) {
        sum.set("Items", items.isArray() ? items : JsonNodeFactory.instance.arrayNode());
      }
      return sum;
    }
  }
}
