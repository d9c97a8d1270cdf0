package io.skep.compose;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.display.PlainText;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.stack.StackInterpretation;
import io.skep.model.stack.StackService;
import io.skep.model.stack.StackSpec;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The stack that results from converting a Compose or stack file, given as its model (normalized
 * JSON). There is a warning for each key that has no effect, or an unexpected effect. The
 * interpretation says in which format the file was read, and why.
 */
public record ComposeStack(
    StackSpec spec, List<String> warnings, StackInterpretation interpretation) {
  public ComposeStack {
    warnings = List.copyOf(warnings);
  }

  public static ComposeStack of(String stack, JsonNode body) {
    return of(stack, body, DeployedStack.NONE);
  }

  /**
   * Converts the model in a deploy request, or throws {@link ComposeRefused} with all problems. The
   * body has the output of {@code docker compose config --format json} as {@code compose}, and
   * contents in base64 as {@code secrets} and {@code configs}, by their keys in the model.
   */
  public static ComposeStack of(String stack, JsonNode body, DeployedStack deployed) {
    Findings findings = new Findings();
    checkRequest(stack, body, findings);
    findings.throwIfRefused(null);
    // Unread keys are reported as unsupported, so name and version are read and dropped.
    Value model = new Value(body.path("compose"), findings);
    model.get("name").text();
    model.get("version").text();
    FormatChoice choice =
        FormatChoice.of(
            body,
            Optional.ofNullable(model.get(FileFormat.KEY).oneOf("stack", "compose"))
                .flatMap(FileFormat::named),
            deployed,
            () -> hasLegacyTraits(stack, body.path("compose"), deployed));
    Project project = new Project(stack, model, choice.format(), deployed);
    Networks networks = new Networks(project);
    StackSpec spec =
        new StackSpec(
            stack,
            LegacyConversion.withLegacySpecs(
                new Services(project, networks).read(), project, body.path("compose")),
            networks.networksToCreate(),
            SecretsAndConfigs.declared(project, "secrets", body.path("secrets")),
            SecretsAndConfigs.declared(project, "configs", body.path("configs")),
            ClusterVolumes.declared(project));
    model.forEachUnread((value, known) -> UnsupportedKeys.report(project, value, known));
    StackInterpretation interpretation =
        new StackInterpretation(choice.format().id(), choice.reason(), findings.harmlessWarnings());
    findings.throwIfRefused(interpretation);
    return new ComposeStack(spec, findings.warnings(), interpretation);
  }

  /**
   * Throws {@link ComposeRefused} if a service has too many ports. Call this before the conversion,
   * because converting and describing that many ports takes seconds.
   */
  public static void requirePortsWithin(Limits limits, JsonNode body, DeployedStack deployed) {
    Findings findings = new Findings();
    LongSupplier deployedMaxPorts =
        () ->
            deployed.services().values().stream()
                .mapToLong(
                    it ->
                        Optional.ofNullable(it.endpointSpec())
                            .map(EndpointSpec::ports)
                            .map(List::size)
                            .orElse(0))
                .max()
                .orElse(0);
    body.at("/compose/services")
        .forEachEntry(
            (name, service) ->
                limits
                    .checkGrowth(Limit.PORTS, "ports", Ports.count(service), deployedMaxPorts)
                    .ifPresent(why -> findings.refuse("services." + name, why.message())));
    findings.throwIfRefused(null);
  }

  /** Whether a deployed service has a trait that only Skep 0.3.0's Compose format produces. */
  private static boolean hasLegacyTraits(String stack, JsonNode model, DeployedStack deployed) {
    Function<FileFormat, List<StackService>> convert =
        format -> {
          Project project = new Project(stack, new Value(model, new Findings()), format, deployed);
          return new Services(project, new Networks(project)).read();
        };
    List<StackService> asLegacy = convert.apply(FileFormat.LEGACY_COMPOSE);
    List<StackService> asStack = convert.apply(FileFormat.STACK);
    return IntStream.range(0, asLegacy.size())
        .anyMatch(
            i ->
                Stream.ofNullable(deployed.services().get(asLegacy.get(i).name()))
                    .flatMap(current -> traits(current).stream())
                    .filter(traits(asLegacy.get(i).spec())::contains)
                    .anyMatch(trait -> !traits(asStack.get(i).spec()).contains(trait)));
  }

  /** Lists the parts of a spec that differ between the stack and 0.3.0 Compose formats. */
  private static List<String> traits(ServiceSpec spec) {
    TaskSpec task = requireNonNull(spec.taskTemplate());
    ContainerSpec container = task.containerSpec();
    RestartPolicy restart = task.restartPolicy();
    return container == null
        ? List.of()
        : List.of(
            "command " + container.command(),
            "mounts " + Objects.requireNonNullElse(container.mounts(), List.of()).size(),
            "privileges " + container.privileges(),
            "score " + container.oomScoreAdj(),
            "restart " + (restart == null ? "" : restart.condition()),
            "aliases "
                + Stream.ofNullable(task.networks())
                    .flatMap(List::stream)
                    .anyMatch(network -> network.aliases() != null));
  }

  private static void checkRequest(String stack, JsonNode body, Findings findings) {
    JsonNode requestedFormat = body.path(FormatChoice.REQUEST_FIELD);
    if (body.hasNonNull(FormatChoice.REQUEST_FIELD)
        && !(requestedFormat.isTextual() && requestedFormat.asText().matches("|compose|stack"))) {
      findings.refuse(
          FormatChoice.REQUEST_FIELD,
          (requestedFormat.isTextual()
                  ? PlainText.quoted(requestedFormat.asText())
                  : type(requestedFormat))
              + " (expected: compose or stack)");
    }
    if (!stack.matches("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}")) {
      findings.refuse(
          "stack name",
          PlainText.quoted(stack)
              + " (expected: up to 63 letters, digits and _.-, first a letter or digit)");
    }
    if (!body.path("compose").isObject()) {
      findings.refuse(
          "compose",
          type(body.path("compose"))
              + " (expected: the object that docker compose config --format json prints)");
    }
    for (String key : List.of("secrets", "configs", "registryAuth")) {
      JsonNode part = body.path(key);
      if (body.hasNonNull(key)
          && !(part.isObject() && part.valueStream().allMatch(JsonNode::isTextual))) {
        findings.refuse(
            key, type(part) + " (expected: an object whose values are strings in base64)");
      }
    }
  }

  private static String type(JsonNode json) {
    return json.getNodeType().name().toLowerCase(Locale.ROOT);
  }
}
