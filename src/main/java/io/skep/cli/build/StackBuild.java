package io.skep.cli.build;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.DockerEnvironment;
import io.skep.external.process.ExitHooks;
import io.skep.model.Feature;
import io.skep.model.UrlText;
import io.skep.model.image.BuildTag;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Builds a stack's images on the engine of the manager that the command talks to. Each image is
 * built under a temporary {@link BuildTag}, by which the deployment finds it. It gets its regular
 * name only once that has started, so that nobody else deploys a failed or declined build.
 */
public final class StackBuild implements AutoCloseable {
  /** A build tag this old was left behind by a command that was killed. */
  private static final Duration MAX_TAG_AGE = Duration.ofDays(2);

  private final ApiClientOptions api;
  private final boolean isDryRun;
  private final Consumer<String> warn;
  private final String buildId = BuildTag.newId(Instant.now(), new SecureRandom());

  /** The final names of each image's build: the image's own, then its extra tags. */
  private final Map<String, List<String>> names = new TreeMap<>();

  /** Images whose regular name was set early, for managers that do not support build tags. */
  private final Set<String> namedEarly = new TreeSet<>();

  public StackBuild(ApiClientOptions api, boolean isDryRun, Consumer<String> warn) {
    this.isDryRun = isDryRun;
    this.api = api;
    this.warn = warn;
  }

  /** Builds the images, and adds the node and build ID to {@code hints}, for the deploy request. */
  public void run(ImageBuilder builder, ObjectNode hints) {
    boolean supportsBuildTags;
    try (ApiClient client = api.connect()) {
      requireBuildPermission(client);
      hints.put("node", requireManager(client)).put("build", buildId);
      supportsBuildTags = supportsBuildTags(client);
      for (String image : builder.images()) {
        if (!image.matches("\\w[\\w./:-]*")) {
          throw new CommandFailed("image: " + image + " (expected with build: a name and a tag)");
        }
        names.put(
            image, Stream.concat(Stream.of(image), builder.extraTags(image).stream()).toList());
      }
      removeOldTags(client);
    }
    ExitHooks.add(this::close);
    try (DockerEnvironment docker = new DockerEnvironment(api.endpoint(), Map.of())) {
      builder.build(buildId, docker::applyTo, warn);
    } catch (IOException e) {
      throw new CommandFailed("cannot pass the daemon on to docker: " + e.getMessage());
    }
    if (!supportsBuildTags) {
      hints.remove("build");
      assignNamesEarly();
    }
  }

  /** Sets the regular names early, and tags the previous images for {@link #close} to restore. */
  private synchronized void assignNamesEarly() {
    try (ApiClient client = api.connect()) {
      for (String image : names.keySet()) {
        if (!imageId(client, image).isEmpty()) {
          tag(client, image, previousImageTag(image));
        }
        namedEarly.add(image);
        tag(client, buildTag(image), image);
      }
    }
  }

  /** Fails if a name that was set early no longer points to this command's build. */
  public synchronized void requireTagsUnchanged() {
    try (ApiClient client = api.connect()) {
      for (String image : namedEarly) {
        if (!hasOwnBuild(client, image)) {
          throw new CommandFailed(
              "nothing was changed: the name %s has gone to another image meanwhile; deploy again, or upgrade the managers"
                  .formatted(image));
        }
      }
    }
  }

  /** Gives the builds their regular names for good, unless this is a dry run. */
  public synchronized void tagImages() {
    if (isDryRun) {
      return;
    }
    namedEarly.clear();
    forEachImage(
        (client, image) ->
            names
                .getOrDefault(image, List.of())
                .forEach(name -> tag(client, buildTag(image), name)));
  }

  /** Removes this command's build tags, and reverts names that were set early. */
  @Override
  public synchronized void close() {
    forEachImage(
        (client, image) -> {
          if (namedEarly.contains(image) && hasOwnBuild(client, image)) {
            if (imageId(client, previousImageTag(image)).isEmpty()) {
              untag(client, image);
            } else {
              tag(client, previousImageTag(image), image);
            }
          }
          Stream.of(buildTag(image), previousImageTag(image))
              .filter(name -> !imageId(client, name).isEmpty())
              .forEach(name -> untag(client, name));
        });
    names.clear();
  }

  private void forEachImage(BiConsumer<ApiClient, String> work) {
    for (String image : names.keySet()) {
      try (ApiClient client = api.connect()) {
        work.accept(client, image);
      } catch (CommandFailed failure) {
        warn.accept("cannot tag the build of " + image + ": " + failure.getMessage());
      }
    }
  }

  private void removeOldTags(ApiClient client) {
    Instant cutoff = Instant.now().minus(MAX_TAG_AGE);
    for (String image : names.keySet()) {
      String pattern = ImageName.repository(image) + ":" + BuildTag.PREFIX + "*";
      client
          .get(
              "/images/json?filters="
                  + UrlText.encode("{\"reference\":{\"" + pattern + "\":true}}"))
          .valueStream()
          .flatMap(found -> found.path("RepoTags").valueStream())
          .map(JsonNode::asText)
          .filter(name -> BuildTag.wasStartedBefore(name, cutoff))
          .forEach(name -> untag(client, name));
    }
  }

  /** Probes with a GET, which builds nothing, because Docker's tools would hide a denial. */
  private static void requireBuildPermission(ApiClient client) {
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

  /** Whether all managers support build tags, since any may lead. Throws for one before 0.4.0. */
  private boolean supportsBuildTags(ApiClient client) {
    JsonNode upgrade = client.get("/skep/v1/upgrade");
    if (!Feature.IMAGE_SENDING.existsInFormat(
        upgrade.path("newest").asInt())) { // the manager's newest storage format
      throw new CommandFailed(
          "host: " + api.endpoint() + " (expected with --build: a manager of Skep 0.4.0 or later)");
    }
    return Feature.BUILD_TAGS.existsInFormat(upgrade.path("newest").asInt())
        && upgrade
            .path("nodes")
            .valueStream()
            .filter(node -> node.path("role").asText().equals("manager"))
            .allMatch(node -> Feature.BUILD_TAGS.existsInFormat(node.path("format").asInt()));
  }

  private String buildTag(String image) {
    return BuildTag.forImage(image, buildId);
  }

  private String previousImageTag(String image) {
    return BuildTag.forImage(ImageName.familiar(image) + "-earlier", buildId);
  }

  private boolean hasOwnBuild(ApiClient client, String image) {
    return imageId(client, image).equals(imageId(client, buildTag(image)));
  }

  private static String imageId(ApiClient client, String image) {
    try {
      return client.get("/images/" + image + "/json").path("Id").asText();
    } catch (CommandFailed failure) {
      if (failure.status() != 404) {
        throw failure;
      }
      return "";
    }
  }

  private static void tag(ApiClient client, String image, String name) {
    var _ = client.call(Method.POST, "/images/" + image + "/tag?repo=" + UrlText.encode(name), "");
  }

  /** Ignores a 409: the last tag of an image in use stays until a later build removes it. */
  private static void untag(ApiClient client, String name) {
    try {
      var _ = client.call(Method.DELETE, "/images/" + name + "?noprune=true", "");
    } catch (CommandFailed failure) {
      if (failure.status() != 404 && failure.status() != 409) {
        throw failure;
      }
    }
  }
}
