package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Has the manager's engine ask registries what the tags of a stack stand for. */
final class ImageDigests {
  /** An engine that hangs never answers, while one that works gives up on a registry sooner. */
  private static final int LIMIT_SECONDS = 60;

  private ImageDigests() {}

  /**
   * Adds the field {@code images} to the body of a deployment; returns the images that it lacks.
   */
  static List<String> addTo(ObjectNode body, ApiClient client) {
    Map<String, CompletableFuture<Optional<JsonNode>>> answers = new TreeMap<>();
    for (JsonNode service : body.at("/compose/services")) {
      String image = service.path("image").asText();
      String auth = body.path("registryAuth").path(image).asText();
      if (image.matches("[\\w][\\w./:@-]*")) {
        var _ =
            answers.computeIfAbsent(
                image,
                _ ->
                    CompletableFuture.supplyAsync(
                            () -> ask(client, image, auth), Thread::startVirtualThread)
                        .completeOnTimeout(Optional.empty(), LIMIT_SECONDS, TimeUnit.SECONDS));
      }
    }
    ObjectNode images = body.putObject("images");
    answers.forEach((image, answer) -> answer.join().ifPresent(found -> images.set(image, found)));
    return answers.keySet().stream().filter(image -> !images.has(image)).toList();
  }

  private static Optional<JsonNode> ask(ApiClient client, String image, String auth) {
    try (Response response =
        client.send(
            Request.Method.GET,
            "/distribution/" + image + "/json",
            "",
            auth.isEmpty() ? Map.of() : Map.of("X-Registry-Auth", auth))) {
      return Optional.of(ApiClient.JSON.readTree(response.getBody()));
    } catch (CommandFailed | IOException unknown) {
      return Optional.empty(); // The nodes may have the image all the same.
    }
  }
}
