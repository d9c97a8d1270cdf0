package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.DockerEnvironment;
import io.skep.cli.compose.ImageBuilder;
import io.skep.model.Feature;
import io.skep.model.UrlText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/** The build of a stack's images on the engine of the manager that the command talks to. */
final class StackBuild implements AutoCloseable {
  private static final String SPARE = "skep-before-build";

  private final ApiClientOptions api;
  private final boolean isDryRun;
  private final Consumer<String> warn;

  /** The ID that each name had before; empty for a new name. */
  private final Map<String, String> before = new TreeMap<>();

  /** The ID that each name had right after its build. */
  private final Map<String, String> built = new TreeMap<>();

  private boolean isReleased;

  StackBuild(ApiClientOptions api, boolean isDryRun, Consumer<String> warn) {
    this.isDryRun = isDryRun;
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
        String left = id(client, spare(image)); // by a build that was interrupted
        String id = left.isEmpty() ? id(client, image) : left;
        if (!id.isEmpty()) {
          tag(client, id, spare(image));
        }
        before.put(image, id);
      }
    }
    try (DockerEnvironment docker = new DockerEnvironment(api.endpoint(), Map.of())) {
      builder.build(docker::applyTo, image -> built.put(image, id(image)));
    } catch (IOException e) {
      throw new CommandFailed("cannot pass the daemon on to docker: " + e.getMessage());
    }
    return node;
  }

  /** Lets the builds keep their names, unless this is a dry run. */
  void release() {
    isReleased = !isDryRun;
    close(); // Users often end the command while it follows the deployment.
  }

  /** Fails if a name has gone to another image since its build, as the plan goes by the names. */
  void requireOwnImages() {
    built.forEach(
        (image, id) -> {
          if (!id(image).equals(id)) {
            throw new CommandFailed(
                "nothing was changed: another build has replaced the image "
                    + image
                    + " meanwhile; deploy again, or give each stack a name of its own for it");
          }
        });
  }

  /** Fails if only some of these images may be new, as a build is under way or was interrupted. */
  void requireNoOtherBuild(Set<String> images) {
    if (images.isEmpty()) {
      return;
    }
    String spares;
    try (ApiClient client = api.connect()) {
      spares =
          client
              .get(
                  "/images/json?filters="
                      + UrlText.encode("{\"reference\":{\"" + SPARE + "\":true}}"))
              .toString();
    } catch (CommandFailed unknown) {
      return; // One who may not list images cannot build either.
    }
    for (String image : images) {
      if (spares.contains(spare(image))) {
        throw new CommandFailed(
            "nothing was changed: a build of %s is under way or was interrupted; deploy with --build, or remove the tag %s to deploy the images as they are"
                .formatted(image, spare(image)));
      }
    }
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
    // An earlier manager goes by the name, and would answer a new build with "needs no change".
    if (!Feature.IMAGE_SENDING.isIn(client.get("/skep/v1/upgrade").path("newest").asInt())) {
      throw new CommandFailed(
          "host: " + api.endpoint() + " (expected with --build: a manager of Skep 0.4.0 or later)");
    }
    return swarm.path("NodeID").asText();
  }

  private String id(String image) {
    try (ApiClient client = api.connect()) {
      return id(client, image);
    }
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

  /** A second name for the earlier image, which the containerd store would drop with its last. */
  private static String spare(String image) {
    return SPARE + ":" + UUID.nameUUIDFromBytes(image.getBytes(StandardCharsets.UTF_8));
  }

  private static void tag(ApiClient client, String image, String name) {
    var _ = client.call(Method.POST, "/images/" + image + "/tag?repo=" + UrlText.encode(name), "");
  }

  private static void untag(ApiClient client, String name) {
    var _ = client.call(Method.DELETE, "/images/" + name + "?noprune=true", "");
  }

  /**
   * Unless the builds are released, gives the names back to the images that had them. Otherwise the
   * next deployment, or a service without a digest, would start a build that nobody has released.
   */
  @Override
  public void close() {
    before.forEach(
        (image, earlier) -> {
          try (ApiClient client = api.connect()) {
            String now = id(client, image);
            boolean isOwn = built.getOrDefault(image, now).equals(now);
            if (!isReleased && isOwn && !now.equals(earlier)) {
              if (earlier.isEmpty()) {
                untag(client, image);
              } else {
                tag(client, earlier, image);
              }
            }
            if (!earlier.isEmpty()) {
              // Moving the name first leaves the earlier image to the containers that use it.
              tag(client, image, spare(image));
              untag(client, spare(image));
            }
          } catch (CommandFailed failure) {
            warn.accept("cannot tidy up after the build of " + image + ": " + failure.getMessage());
          }
        });
    before.clear();
  }
}
