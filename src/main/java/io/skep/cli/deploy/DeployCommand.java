package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.build.StackBuild;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.Background;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.compose.ComposeFiles;
import io.skep.cli.compose.ComposeOptions;
import io.skep.cli.consent.Consent;
import io.skep.cli.output.RevealOption;
import io.skep.compose.FileFormat;
import io.skep.model.Default;
import io.skep.model.Feature;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.TraefikRouters;
import io.skep.model.stack.ProjectOrigin;
import io.skep.model.stack.StackSpec;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep deploy}: deploys Compose files as one change. */
@Command(
    name = "deploy",
    description = {
      "Deploy Compose files as one change, which is rolled back if it fails.",
      "Exit code: 0 done, 1 refused, 3 rolled back, 4 failed and changes remain, 5 outcome unknown."
    })
public final class DeployCommand implements Callable<Integer> {
  private static final int INFO_TIMEOUT_SECONDS = 10;

  @Mixin private final ApiClientOptions api = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent(); // --dry-run and --yes
  @Mixin private final ComposeOptions compose = new ComposeOptions();
  @Mixin private final RolloutOptions rollout = new RolloutOptions();
  @Mixin private final RollbackOption rollback = new RollbackOption();
  @Mixin private final RevealOption reveal = new RevealOption(); // --reveal shows credentials

  @Parameters(paramLabel = "STACK", description = "the name of the stack")
  String stack = "";

  @Option(
      names = "--commit",
      paramLabel = "ID",
      description = "the version of the sources; kept in the log")
  String commit = "";

  @Option(
      names = "--prune",
      description =
          "remove services that the files no longer have, and old versions of secrets and configs")
  boolean prune;

  @Option(
      names = "--resolve-image",
      paramLabel = "WHEN",
      description =
          "pin images to their digests: always, changed or never (default: always, but a Compose file's services with data keep their images)")
  @Nullable String resolveImage;

  @Option(
      names = "--take-over",
      description = "stop the containers of the Compose project, and go on with their data")
  boolean takeOver;

  @Option(
      names = "--build",
      description = "first build the images of the services with build, on the manager's engine")
  boolean build;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    Consumer<String> warn = message -> spec.commandLine().getErr().println("warning: " + message);
    try (StackBuild builds = new StackBuild(api, consent.dryRun, warn)) {
      return deploy(builds, warn);
    }
  }

  private int deploy(StackBuild builds, Consumer<String> warn) {
    ObjectNode body;
    try {
      body = body(builds, warn);
    } catch (CommandFailed failure) {
      api.print(
          spec,
          PlainJson.MAPPER
              .createObjectNode()
              .put("stack", stack)
              .put("state", "refused")
              .put("error", failure.getMessage()),
          _ -> {});
      throw failure;
    }
    return rollout.run(
        spec,
        api,
        reveal,
        new RolloutOptions.Target(
            stack,
            "/skep/v1/stacks/" + UrlText.encode(stack) + "/deploy",
            builds::requireTagsUnchanged,
            builds::tagImages),
        rollback.addTo(body),
        consent);
  }

  /** The format of the deployed stack; else Compose on takeover; else the swarm's default. */
  private Optional<FileFormat> defaultFormat() {
    return ComposeOptions.formatOf(deployedServices())
        .or(() -> Optional.of(FileFormat.COMPOSE).filter(_ -> takeOver))
        .or(
            () -> {
              try (ApiClient client = api.connect()) {
                return Optional.of(FileFormat.STACK)
                    .filter(_ -> !client.hasAdoptedDefault(Default.COMPOSE_SEMANTICS));
              }
            });
  }

  private JsonNode deployedServices() {
    String filters = "{\"label\":[\"" + StackSpec.NAMESPACE + "=" + stack + "\"]}";
    try (ApiClient client = api.connect()) {
      return client.get("/services?filters=" + UrlText.encode(filters));
    } catch (CommandFailed failure) {
      // A user who may not list services can only deploy a new stack.
      if (failure.status() == 403) {
        return PlainJson.MAPPER.createArrayNode();
      }
      throw failure;
    }
  }

  /** Returns the ID of the node that this command talks to; empty on failure or timeout. */
  private String nodeId() {
    try (ApiClient client = api.connect()) {
      // The response includes the engine's info, and the engine may hang.
      return CompletableFuture.supplyAsync(
              () -> client.get("/info").at("/Swarm/NodeID").asText(), Background::start)
          .orTimeout(INFO_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .exceptionally(_ -> "")
          .join();
    }
  }

  private ObjectNode body(StackBuild builds, Consumer<String> warn) {
    String resolve = resolveImage == null ? "always" : resolveImage;
    if (!Set.of("always", "changed", "never").contains(resolve)) {
      throw new CommandFailed(
          "--resolve-image: " + resolve + " (expected: always, changed or never)");
    }
    if (!stack.matches("[A-Za-z0-9][\\w.-]*")) {
      throw new CommandFailed(
          "stack: '" + stack + "' (expected: a name of letters, digits, - and _)");
    }
    ComposeFiles files =
        compose.onDockerContext(api::useContextOfFiles).read(stack, this::defaultFormat, warn);
    ObjectNode body =
        files
            .body()
            .put("commit", commit)
            .put("prune", prune)
            .put("keepDigests", resolve.equals("changed"));
    if (body.at("/compose/services")
        .valueStream()
        .anyMatch(it -> it.has(TraefikRouters.COMPOSE_KEY))) {
      try (ApiClient client = api.connect()) {
        client.require(Feature.HTTPS_KEY);
      }
    }
    if ("always".equals(resolveImage)) {
      body.withObject("/compose").put(StackSpec.UPDATE_IMAGES, true);
    }
    if (takeOver) {
      body.put("takeOver", true); // Sent only if set, because an older manager refuses the field.
    }
    // Tells the manager which node's engine Compose would have used, to find the data there.
    if (takeOver || body.path("compose").findValuesAsText("type").contains("bind")) {
      body.withObject("/compose/" + ProjectOrigin.KEY).put("node", nodeId());
    }
    Set<String> localImages =
        build ? files.builder().images() : files.builder().generatedImageNames();
    if (!localImages.isEmpty()) {
      ObjectNode images = body.withObject(ImageDigests.HINTS_POINTER);
      localImages.forEach(images.putArray("built")::add);
      if (build) {
        builds.run(files.builder(), images);
      }
    } else if (build) {
      warn.accept("--build has no effect, as no service has build");
    }
    if (resolve.equals("never")) {
      body.withObject(ImageDigests.HINTS_POINTER).put("resolve", false);
    } else {
      try (ApiClient client = api.connect()) {
        ImageDigests.addTo(body, client, localImages);
      }
    }

    return body;
  }
}
