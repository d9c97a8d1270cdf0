package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.SpecFile;
import io.skep.cli.output.RevealOption;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep plan}: shows what a change would do, without making it. */
@Command(
    name = "plan",
    description =
        "Preview a change to a service or the drain of a node, and where each task would go.")
public final class PlanCommand {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Command(name = "create", description = "Plan a new service.")
  int create(
      @Mixin ApiClientOptions apiClientOptions,
      @Option(names = "--spec", required = true, paramLabel = "FILE", description = SPEC_HELP)
          Path file) {
    try (ApiClient apiClient = connect(apiClientOptions)) {
      return postAndPrint(
          apiClient, apiClientOptions, "/services/create?dryRun=true", readSpec(file));
    }
  }

  private static final String SPEC_HELP =
      "a file with the service's spec, in the JSON format of Docker's API";

  @Command(name = "update", description = "Plan an update of a service.")
  int update(
      @Mixin ApiClientOptions apiClientOptions,
      @Mixin RevealOption reveal,
      @Parameters(paramLabel = "SERVICE", description = "the service's name or ID") String service,
      @Option(names = "--spec", paramLabel = "FILE", description = SPEC_HELP) @Nullable Path file,
      @Option(names = "--image", paramLabel = "IMAGE", description = "the new image")
          @Nullable String image,
      @Option(names = "--replicas", paramLabel = "N", description = "the new number of replicas")
          @Nullable Long replicas,
      @Option(
              names = "--constraint-add",
              paramLabel = "CONSTRAINT",
              description = "add a placement constraint")
          @Nullable List<String> added,
      @Option(
              names = "--constraint-rm",
              paramLabel = "CONSTRAINT",
              description = "remove a placement constraint")
          @Nullable List<String> removed,
      @Option(names = "--force", description = "replace all tasks") boolean force) {
    try (ApiClient apiClient = connect(apiClientOptions)) {
      JsonNode current = apiClient.get("/services/" + UrlText.encode(service));
      ObjectNode newSpec = file == null ? requireObject(current.path("Spec")) : readSpec(file);
      if (image != null) {
        newSpec.withObject("/TaskTemplate/ContainerSpec").put("Image", image);
      }
      if (replicas != null) {
        scale(newSpec, replicas);
      }
      if (added != null || removed != null) {
        editConstraints(
            newSpec,
            Objects.requireNonNullElse(added, List.of()),
            Objects.requireNonNullElse(removed, List.of()));
      }
      if (force) {
        ObjectNode task = newSpec.withObject("/TaskTemplate");
        task.put("ForceUpdate", task.path("ForceUpdate").asLong() + 1);
      }
      return postAndPrint(
          apiClient, apiClientOptions, reveal.applyTo(dryRunUpdatePath(current)), newSpec);
    }
  }

  @Command(name = "scale", description = "Plan a change in the number of replicas.")
  int scale(
      @Mixin ApiClientOptions apiClientOptions,
      @Parameters(
              paramLabel = "SERVICE=N",
              arity = "1..*",
              description = "a service and its new number of replicas")
          List<String> targets) {
    try (ApiClient apiClient = connect(apiClientOptions)) {
      int exitCode = 0;
      for (String target : targets) {
        int equals = target.lastIndexOf('=');
        if (equals < 1 || !target.substring(equals + 1).matches("[0-9]{1,18}")) {
          throw new ParameterException(
              spec.commandLine(), target + " (expected: SERVICE=REPLICAS)");
        }
        JsonNode current =
            apiClient.get("/services/" + UrlText.encode(target.substring(0, equals)));
        ObjectNode newSpec = requireObject(current.path("Spec"));
        scale(newSpec, Long.parseLong(target.substring(equals + 1)));
        exitCode =
            Math.max(
                exitCode,
                postAndPrint(apiClient, apiClientOptions, dryRunUpdatePath(current), newSpec));
      }
      return exitCode;
    }
  }

  @Command(name = "rollback", description = "Plan a rollback to an earlier revision.")
  int rollback(
      @Mixin ApiClientOptions apiClientOptions,
      @Mixin RevealOption reveal,
      @Parameters(paramLabel = "SERVICE", description = "the service's name or ID") String service,
      @Option(
              names = "--revision",
              required = true,
              paramLabel = "N",
              description = "the revision to go back to")
          long revision) {
    try (ApiClient apiClient = connect(apiClientOptions)) {
      String path =
          "/skep/v1/services/" + UrlText.encode(service) + "/rollback?dryRun=true&revision=";
      return postAndPrint(apiClient, apiClientOptions, reveal.applyTo(path + revision), null);
    }
  }

  @Command(
      name = "drain",
      description = "Plan the drain of a node, for each service that has tasks on it.")
  int drain(
      @Mixin ApiClientOptions apiClientOptions,
      @Parameters(paramLabel = "NODE", description = "the node's host name or ID") String node,
      @Option(
              names = "--deadline",
              paramLabel = "DURATION",
              description = "plan with this deadline, as in skep drain")
          @Nullable String deadline) {
    try (ApiClient apiClient = connect(apiClientOptions)) {
      JsonNode plan = DrainCommand.plan(apiClient, node, deadline);
      apiClientOptions.print(
          spec,
          plan,
          out -> {
            new DrainText(out).printPlan(plan);
            out.println("nothing was changed");
          });
      return 0;
    }
  }

  /** As in {@code docker service update}, only an exact match removes a constraint. */
  private static void editConstraints(
      ObjectNode newSpec, List<String> added, List<String> removed) {
    ArrayNode constraints = newSpec.withArray("/TaskTemplate/Placement/Constraints");
    constraints.removeIf(each -> removed.contains(each.asText()) || added.contains(each.asText()));
    added.forEach(constraints::add);
  }

  private static ApiClient connect(ApiClientOptions apiClientOptions) {
    return apiClientOptions.connect();
  }

  private static void scale(ObjectNode newSpec, long replicas) {
    if (!newSpec.at("/Mode/Replicated").isObject()) {
      throw new CommandFailed("scale can only be used with replicated mode");
    }
    newSpec.withObject("/Mode/Replicated").put("Replicas", replicas);
  }

  private static String dryRunUpdatePath(JsonNode current) {
    return "/services/%s/update?dryRun=true&version=%d"
        .formatted(current.path("ID").asText(), current.at("/Version/Index").asLong());
  }

  private ObjectNode readSpec(Path file) {
    return SpecFile.read(file, spec.commandLine().getErr());
  }

  private static ObjectNode requireObject(JsonNode node) {
    if (node instanceof ObjectNode object) {
      return object;
    }
    throw new CommandFailed("the spec is not a JSON object");
  }

  private int postAndPrint(
      ApiClient apiClient,
      ApiClientOptions apiClientOptions,
      String path,
      @Nullable JsonNode body) {
    PrintWriter out = spec.commandLine().getOut();
    String text = body == null ? "" : body.toString();
    try (Response response = apiClient.send(Request.Method.POST, path, text)) {
      JsonNode plan = PlainJson.MAPPER.readTree(response.getBody());
      if (apiClientOptions.json) {
        out.println(plan.toPrettyString());
      } else {
        PlanText.print(out, plan);
        out.println("nothing was changed");
      }
      out.flush();
      return 0;
    } catch (IOException e) {
      throw new CommandFailed("the answer broke off: " + e.getMessage());
    }
  }
}
