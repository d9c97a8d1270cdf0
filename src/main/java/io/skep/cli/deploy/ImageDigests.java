package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.Background;
import io.skep.cli.client.CommandFailed;
import io.skep.model.display.PlainText;
import io.skep.model.image.PinnedImage;
import io.skep.model.image.PullFailure;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Resolves a stack's image tags to digests, by having the manager's engine query registries. */
final class ImageDigests {
  /** The JSON pointer to the client's hints about images in a deploy request. */
  static final String HINTS_POINTER = "/compose/x-skep-images";

  /** Guards against a hung engine; a working one times out on the registry sooner. */
  private static final int LOOKUP_TIMEOUT_SECONDS = 60;

  private static final int MAX_ERROR_LENGTH = 2000;
  private static final JsonNode NO_RESPONSE = TextNode.valueOf("");

  private ImageDigests() {}

  /**
   * Adds the resolved {@code images} to a deploy request, and the registries' errors as hints, so
   * that the manager can decide how to proceed. Skips the images that were {@code built} locally.
   */
  static void addTo(ObjectNode body, ApiClient client, Set<String> built) {
    Map<String, CompletableFuture<JsonNode>> lookups = new TreeMap<>();
    for (JsonNode service : body.at("/compose/services")) {
      String image = service.path("image").asText();
      String auth = body.path("registryAuth").path(image).asText();
      if (image.matches("[\\w][\\w./:@-]*")
          && !built.contains(image)
          && PinnedImage.of(image).isEmpty()) {
        var _ =
            lookups.computeIfAbsent(
                image,
                _ ->
                    CompletableFuture.supplyAsync(
                            () -> lookUp(client, image, auth), Background::start)
                        .completeOnTimeout(NO_RESPONSE, LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS));
      }
    }
    ObjectNode images = body.putObject("images");
    lookups.forEach(
        (image, lookup) ->
            (lookup.join().isTextual() ? body.withObject(HINTS_POINTER + "/refused") : images)
                .set(image, lookup.join()));
  }

  /** Returns the registry's descriptor of the image, or else its error message as a text node. */
  private static JsonNode lookUp(ApiClient client, String image, String auth) {
    try (Response response =
        client.send(
            Request.Method.GET,
            "/distribution/" + image + "/json",
            "",
            auth.isEmpty() ? Map.of() : Map.of("X-Registry-Auth", auth))) {
      return PlainJson.MAPPER.readTree(response.getBody());
    } catch (CommandFailed failure) {
      String message = PlainText.shortened(String.valueOf(failure.getMessage()), MAX_ERROR_LENGTH);
      return failure.status() == 0 || message.startsWith("authorization denied")
          ? NO_RESPONSE // Not the registry's error; status 0 is no response.
          : TextNode.valueOf(withStatusPrefix(failure.status(), message));
    } catch (IOException e) {
      return NO_RESPONSE;
    }
  }

  /** Prefixes a vague message with its cause, which some registries give only by HTTP status. */
  private static String withStatusPrefix(int status, String message) {
    boolean isVague = PullFailure.ofEngineError(message) == PullFailure.OTHER;
    return switch (isVague ? status : 0) {
      case 401 -> "unauthorized: " + message;
      case 403 -> "denied: " + message;
      case 404 -> "not found: " + message;
      default -> message;
    };
  }
}
