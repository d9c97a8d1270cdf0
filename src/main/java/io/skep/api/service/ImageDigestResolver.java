package io.skep.api.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.proxy.RegistryLookup;
import io.skep.api.resource.ObjectLookup;
import io.skep.model.Sealed;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves image names to digests, so that all nodes run the same image. Clients since API 1.30 do
 * this themselves; for older ones, the manager that receives the request does it.
 */
public final class ImageDigestResolver {
  private static final Logger LOG = LoggerFactory.getLogger(ImageDigestResolver.class);

  /** An image name with a digest, or an image id. */
  private static final Pattern IMMUTABLE = Pattern.compile(".*@.*|(?:sha256:)?[0-9a-f]{64}");

  private final RegistryLookup registryLookup;
  private final ManagerGate gate;

  public ImageDigestResolver(RegistryLookup registryLookup, ManagerGate gate) {
    this.registryLookup = registryLookup;
    this.gate = gate;
  }

  /** Wraps a handler to pin the image to its digest, or else add a warning to the response. */
  public Handler withPinnedImage(Handler handler) {
    return request ->
        needsPinning(request) ? pinAndHandle(request, handler) : handler.handle(request);
  }

  private static boolean needsPinning(ApiRequest request) {
    return !request.version().atLeast(1, 30)
        && request.path().startsWith("/services/")
        && !request.body().isEmpty()
        && !ServiceWrite.isRollback(request);
  }

  private CompletionStage<ApiResponse> pinAndHandle(ApiRequest request, Handler handler) {
    gate.activeSwarm(); // throws unless this node is a manager
    JsonNode spec = request.json();
    String image = spec.at("/TaskTemplate/ContainerSpec/Image").asText("");
    if (image.isEmpty()
        || IMMUTABLE.matcher(image).matches()
        || !(spec.at("/TaskTemplate/ContainerSpec") instanceof ObjectNode container)) {
      return handler.handle(request);
    }
    return registryLookup
        .digest(image, auth(request))
        .handle(
            (digest, failure) -> failure == null ? Optional.of(digest) : logFailure(image, failure))
        .thenCompose(
            digest -> {
              if (digest.isEmpty()) {
                return handler.handle(request).thenApply(response -> withWarning(response, image));
              }
              container.put("Image", ImageName.familiar(image) + "@" + digest.get());
              return handler.handle(request.withBody(Json.line(spec)));
            });
  }

  private static Optional<String> logFailure(String image, Throwable failure) {
    LOG.info("cannot resolve image {} to a digest: {}", image, failure.getMessage());
    return Optional.empty();
  }

  /** The client's registry credentials; for an update without any, the service's stored ones. */
  private String auth(ApiRequest request) {
    String sent = ServiceWrite.sentAuth(request).orElse("");
    if (!sent.isEmpty() || !request.variables().containsKey("id")) {
      return sent;
    }
    ActiveSwarm swarm = gate.activeSwarm();
    try {
      Sealed stored =
          ObjectLookup.service(swarm.view().current(), request.variable("id"))
              .value()
              .registryAuth();
      return stored == null ? "" : swarm.secretBox().decrypt(stored);
    } catch (ApiException missing) {
      return ""; // the handler will report the error
    }
  }

  private static ApiResponse withWarning(ApiResponse response, String image) {
    if (response.status() / 100 != 2 || !(response.body() instanceof ApiResponse.InMemory whole)) {
      return response;
    }
    try {
      if (Json.tree(whole.bytes()) instanceof ObjectNode object) {
        ArrayNode warnings =
            object.get("Warnings") instanceof ArrayNode existing
                ? existing
                : object.putArray("Warnings");
        warnings.add(
            """
            image %1$s could not be accessed on a registry to record
            its digest. Each node will access %1$s independently,
            possibly leading to different nodes running different
            versions of the image.
            """
                .formatted(image));
        ByteString body = Json.line(object);
        return new ApiResponse(
            response.status(),
            response.contentType(),
            response.headers(),
            new ApiResponse.InMemory(body));
      }
      return response;
    } catch (IOException malformed) {
      throw new IllegalStateException("cannot parse the handler's JSON response", malformed);
    }
  }
}
