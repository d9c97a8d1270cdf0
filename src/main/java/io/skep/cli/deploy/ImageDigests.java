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

/** Has the manager's engine ask registries what the tags of a stack stand for. */
final class ImageDigests {
  /** Where the body of a deployment has what the client knows of its images. */
  static final String HINTS = "/compose/x-skep-images";

  /** An engine that hangs never answers, while one that works gives up on a registry sooner. */
  private static final int LIMIT_SECONDS = 60;

  private static final int LONGEST_REFUSAL = 2000;
  private static final JsonNode NO_ANSWER = TextNode.valueOf("");

  private ImageDigests() {}

  /**
   * Adds the field {@code images} to the body of a deployment, and what registries have said
   * instead of a digest, from which the plan decides.
   *
   * @param built the images for which no registry may be asked
   */
  static void addTo(ObjectNode body, ApiClient client, Set<String> built) {
    Map<String, CompletableFuture<JsonNode>> answers = new TreeMap<>();
    for (JsonNode service : body.at("/compose/services")) {
      String image = service.path("image").asText();
      String auth = body.path("registryAuth").path(image).asText();
      if (image.matches("[\\w][\\w./:@-]*")
          && !built.contains(image)
          && PinnedImage.of(image).isEmpty()) {
        var _ =
            answers.computeIfAbsent(
                image,
                _ ->
                    CompletableFuture.supplyAsync(() -> ask(client, image, auth), Background::start)
                        .completeOnTimeout(NO_ANSWER, LIMIT_SECONDS, TimeUnit.SECONDS));
      }
    }
    ObjectNode images = body.putObject("images");
    answers.forEach(
        (image, answer) ->
            (answer.join().isTextual() ? body.withObject(HINTS + "/refused") : images)
                .set(image, answer.join()));
  }

  /** Returns the registry's description of the image, or else the words of its refusal. */
  private static JsonNode ask(ApiClient client, String image, String auth) {
    try (Response response =
        client.send(
            Request.Method.GET,
            "/distribution/" + image + "/json",
            "",
            auth.isEmpty() ? Map.of() : Map.of("X-Registry-Auth", auth))) {
      return PlainJson.MAPPER.readTree(response.getBody());
    } catch (CommandFailed failure) {
      String words = PlainText.shortened(String.valueOf(failure.getMessage()), LONGEST_REFUSAL);
      return failure.status() == 0 || words.startsWith("authorization denied")
          ? NO_ANSWER // These are not the registry's words.
          : TextNode.valueOf(withCode(failure.status(), words));
    } catch (IOException e) {
      return NO_ANSWER;
    }
  }

  /** Some registries say it by their status alone. */
  private static String withCode(int status, String words) {
    boolean isVague = PullFailure.ofAnswer(words) == PullFailure.OTHER;
    return switch (isVague ? status : 0) {
      case 401 -> "unauthorized: " + words;
      case 403 -> "denied: " + words;
      case 404 -> "not found: " + words;
      default -> words;
    };
  }
}
