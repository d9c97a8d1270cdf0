package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.DockerEnvironment;
import io.skep.cli.compose.ImageBuilder;
import io.skep.model.UrlText;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The build of a stack's images on the engine of the manager that the command talks to. */
final class StackBuild {
  private final ApiClientOptions api;
  private final Consumer<String> warn;

  /** The ID that each name had before; empty for a new name. */
  private final Map<String, String> before = new TreeMap<>();

  StackBuild(ApiClientOptions api, Consumer<String> warn) {
    this.api = api;
    this.warn = warn;
  }

  /** Builds the images, and returns the ID of that manager's node. */
  String run(ImageBuilder builder) {
    String node;
    try (ApiClient client = api.connect()) {
      requireRight(client);
      node = requireManager(client);
      for (String image : builder.images()) {
        if (!image.matches("\\w[\\w./:-]*")) {
          throw new CommandFailed("image: " + image + " (expected with build: a name and a tag)");
        }
        before.put(image, id(client, image));
      }
    }
    try (DockerEnvironment docker = new DockerEnvironment(api.endpoint(), Map.of())) {
      builder.build(docker::applyTo);
    } catch (CommandFailed failure) {
      takeBack();
      throw failure;
    } catch (IOException e) {
      throw new CommandFailed("cannot pass the daemon on to docker: " + e.getMessage());
    }
    return node;
  }

  /** The tools would hide a refusal. A GET needs the same right as a build, and starts none. */
  private static void requireRight(ApiClient client) {
    try {
      client.open("/build").close();
    } catch (CommandFailed failure) {
      if (failure.status() == 403) {
        throw new CommandFailed(
            "--build needs the right privileged:host, as a build runs on the manager's engine;"
                + " without it, push the images to a registry and deploy without --build ("
                + failure.getMessage()
                + ")",
            403);
      }
      if (failure.status() != 404 && failure.status() != 405) {
        throw failure;
      }
    }
  }

  private String requireManager(ApiClient client) {
    JsonNode swarm = client.get("/info").path("Swarm");
    if (!swarm.path("ControlAvailable").asBoolean()) {
      throw new CommandFailed("host: " + api.endpoint() + " (expected: a manager of the swarm)");
    }
    return swarm.path("NodeID").asText();
  }

  private static String id(ApiClient client, String image) {
    try {
      return client.get("/images/" + image + "/json").path("Id").asText();
    } catch (CommandFailed failure) {
      if (failure.status() != 404) {
        throw failure;
      }
      return "";
    }
  }

  /**
   * Gives the names back to the images that had them. Otherwise the next deployment, or a service
   * without a digest, would start a build that nobody has released.
   */
  void takeBack() {
    if (before.isEmpty()) {
      return;
    }
    try (ApiClient client = api.connect()) {
      before.forEach(
          (image, earlier) -> {
            try {
              restore(client, image, earlier);
            } catch (CommandFailed failure) {
              warn.accept(image + " may now name the new build: " + failure.getMessage());
            }
          });
    }
    before.clear();
  }

  private static void restore(ApiClient client, String image, String earlier) {
    if (id(client, image).equals(earlier)) {
      return;
    }
    String path =
        earlier.isEmpty()
            ? "/images/" + image + "?noprune=true"
            : "/images/" + earlier + "/tag?repo=" + UrlText.encode(image);
    var _ = client.call(earlier.isEmpty() ? Request.Method.DELETE : Request.Method.POST, path, "");
  }
}
