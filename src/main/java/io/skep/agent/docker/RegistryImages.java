package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.engine.EngineException;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Pulls images through a Docker Engine, and checks whether they are present or can be pulled. */
record RegistryImages(EngineApi api) {
  void pull(String image, @Nullable String registryAuth, Runnable onResponse) {
    QueryString queryString = QueryString.of("fromImage", image);
    if (!ImageName.hasTagOrDigest(image)) {
      queryString = queryString.and("tag", "latest");
    }
    Map<String, String> headers =
        registryAuth == null ? Map.of() : Map.of("X-Registry-Auth", registryAuth);
    try (Response response = api.stream(Method.POST, "/images/create", queryString, headers);
        MappingIterator<JsonNode> progress = EngineApi.values(response)) {
      while (progress.hasNextValue()) {
        JsonNode step = progress.nextValue();
        onResponse.run(); // the first output means that the registry has sent the manifest
        if (step.hasNonNull("errorDetail") || step.hasNonNull("error")) {
          String message =
              step.at("/errorDetail/message")
                  .asText(step.path("error").asText("the pull failed: " + step));
          throw EngineException.refused(
              EngineApi.withRegistryErrorCode(response.getStatusCode(), message));
        }
      }
    } catch (IOException e) {
      throw api.connectionFailed(e);
    }
  }

  /** Returns why the image cannot be pulled, without pulling it; empty if it can. */
  Optional<String> checkAccess(String image, @Nullable String registryAuth) {
    Map<String, String> headers =
        registryAuth == null ? Map.of() : Map.of("X-Registry-Auth", registryAuth);
    try {
      api.stream(Method.GET, "/distribution/" + image + "/json", QueryString.NONE, headers).close();
      return Optional.empty();
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      return Optional.of(e.message());
    }
  }

  boolean has(String image) {
    String digest = image.substring(image.indexOf('@') + 1);
    return api.find("/images/" + image + "/json")
        .filter(found -> !image.contains("@") || hasDigest(found, digest))
        .isPresent();
  }

  private static boolean hasDigest(JsonNode image, String digest) {
    for (JsonNode known : image.path("RepoDigests")) {
      if (known.asText().endsWith("@" + digest)) {
        return true;
      }
    }
    return false;
  }
}
