package io.skep.migration;

import com.typesafe.config.ConfigFactory;
import io.skep.migration.ImportStep.Action;
import io.skep.model.EntityKind;
import io.skep.model.NodePorts;
import io.skep.model.limit.Limits;
import io.skep.model.limit.ServiceLimits;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.validation.NetworkSpecs;
import io.skep.model.spec.validation.ServiceSpecs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plan for migrating a whole Docker Swarm to Skep, computed before any task stops. An {@link
 * Inventory} is a snapshot of a swarm's objects; {@code source} is that of the Docker Swarm.
 *
 * @param steps the import steps as if all hosts had joined Skep, without the steps for nodes
 * @param refusals the problems that block the migration, each with its remedy
 */
public record MigrationPlan(List<ImportStep> steps, List<String> warnings, List<String> refusals) {
  /** Limits for a 1 TiB heap: the daemon's heap is unknown here, so assume it is large enough. */
  private static final Limits DEFAULT_LIMITS = Limits.of(ConfigFactory.empty(), 1L << 40);

  public static MigrationPlan of(
      Inventory source, Set<String> suppliedSecrets, ImportScope.WholeSwarm scope) {
    Inventory emptyTarget =
        new Inventory(
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            source.nodesUp(),
            Map.of(),
            new TreeMap<>());
    // Plan as if all secret values were supplied, so that one run shows all refusals.
    List<ImportStep> steps =
        new ImportPlan(source, emptyTarget, source.secrets().keySet(), scope)
            .steps(FoundData.EMPTY).stream() // no host has been searched for volumes
                .filter(step -> step.kind() != EntityKind.NODE)
                .map(
                    step ->
                        isValueMissing(step, suppliedSecrets)
                            ? ImportStep.withoutWork(Action.MISSING, step.kind(), step.name(), "")
                            : step)
                .toList();
    DataPlacementCheck dataCheck = DataPlacementCheck.of(source, scope, steps);
    return new MigrationPlan(
        steps,
        Stream.concat(dataCheck.warnings().stream(), warnings(source, steps).stream()).toList(),
        Stream.of(
                nodeRefusals(source),
                secretRefusals(steps),
                dataCheck.refusals().stream(),
                taskRefusals(source, scope).stream(),
                steps.stream().flatMap(step -> refusal(step, source).stream()))
            .flatMap(each -> each)
            .toList());
  }

  /** Returns a refusal for each service that would restart with another program or task count. */
  public static List<String> taskRefusals(Inventory source, ImportScope.WholeSwarm scope) {
    ServiceImport services = new ImportPlan(source, source, Set.of(), scope).services();
    return source.services().entrySet().stream()
        .flatMap(
            each ->
                new RestartCheck(source, each.getKey(), each.getValue())
                        .refusal(services.replicaDataHosts(each.getValue()))
                        .map(why -> "service " + each.getKey() + " " + why)
                        .stream())
        .toList();
  }

  private static boolean isValueMissing(ImportStep step, Set<String> suppliedSecrets) {
    return step.work() instanceof ImportStep.CreateSecret secret
        && !secret.spec().hasDriver()
        && !suppliedSecrets.contains(step.name());
  }

  private static Stream<String> nodeRefusals(Inventory source) {
    Stream<String> duplicateNames =
        source.nodesUp().stream()
            .collect(
                Collectors.groupingBy(
                    Inventory.Node::hostname, TreeMap::new, Collectors.counting()))
            .entrySet()
            .stream()
            .filter(each -> each.getValue() > 1)
            .map(
                each ->
                    "%d hosts are called %s, so their labels and data cannot be told apart: rename them"
                        .formatted(each.getValue(), each.getKey()));
    Stream<String> nonLinux =
        source.nodesUp().stream()
            .filter(node -> !node.system().equals("linux"))
            .map(
                node ->
                    "host %s runs %s, and Skep needs Linux: remove it from the swarm"
                        .formatted(node.hostname(), node.system()));
    return Stream.concat(duplicateNames, nonLinux);
  }

  private static Stream<String> secretRefusals(List<ImportStep> steps) {
    String missing =
        steps.stream()
            .filter(step -> step.action() == Action.MISSING)
            .map(ImportStep::name)
            .collect(Collectors.joining(", "));
    return missing.isEmpty()
        ? Stream.empty()
        : Stream.of(
            "the values of these secrets are not saved: "
                + missing
                + ". Give --read-secrets, or --secrets DIR with a file for each; a template needs its file");
  }

  private static Optional<String> refusal(ImportStep step, Inventory source) {
    Optional<String> why =
        switch (step.work()) {
          case ImportStep.CreateService(ServiceSpec spec) ->
              validationError(spec).map(SpecFault::message);
          case ImportStep.CreateNetwork(NetworkSpec spec) ->
              NetworkSpecs.validate(spec).map(SpecFault::message);
          case null, default -> Optional.empty();
        };
    // WAIT: only a later import can copy it.
    if (step.kind() == EntityKind.VOLUME && step.action() == Action.WAIT) {
      why =
          Optional.of(
              "a cluster volume for one host moves with 'skep import-swarm'; " + step.note());
    }
    Inventory.Service service = source.services().get(step.name());
    if (step.kind() == EntityKind.SERVICE
        && service != null
        && ServiceCopy.idDependentMount(ServiceCopy.of(service, source)).isPresent()) {
      why = Optional.of(step.note());
    }
    return why.map(message -> step.kind() + " " + step.name() + ": " + message);
  }

  private static Optional<SpecFault> validationError(ServiceSpec spec) {
    return ServiceSpecs.validateSyntax(spec)
        .or(
            () ->
                ServiceSpecs.validate(
                    null, ServiceSpecs.normalize(spec, String.valueOf(spec.name()))));
  }

  private static List<String> warnings(Inventory source, List<ImportStep> steps) {
    List<String> warnings = new ArrayList<>();
    addWarning(
        warnings,
        "These hosts are down. A task with data there waits until its host has moved",
        source.nodes().stream().map(Inventory.Node::hostname).filter(it -> !source.isHostUp(it)));
    addWarning(
        warnings,
        "These services have volumes without a name, which start empty, as after any restart",
        services(source, MigrationPlan::hasUnnamedVolume));
    addWarning(
        warnings,
        "These services lack tasks in Docker Swarm, so nothing waits for them",
        services(
            source,
            it ->
                !it.hasEndedForGood()
                    && !it.hasPartlyEnded()
                    && it.runningCount() < it.spec().replicas().orElse(0L)));
    addWarning(
        warnings,
        "These jobs stay in the file. 'skep import-swarm --from FILE --service NAME --yes' runs one",
        steps.stream()
            .filter(step -> step.kind() == EntityKind.SERVICE && step.action() == Action.SKIP)
            .map(ImportStep::name));
    addWarning(
        warnings,
        "These encrypted networks need WireGuard, and the UDP port after that of overlay networks",
        source.networks().entrySet().stream()
            .filter(
                each ->
                    Optional.ofNullable(each.getValue().options())
                        .filter(it -> it.containsKey("encrypted"))
                        .isPresent())
            .map(Map.Entry::getKey));
    source
        .services()
        .forEach(
            (name, service) ->
                ServiceLimits.check(DEFAULT_LIMITS, null, service.spec())
                    .ifPresent(
                        it ->
                            warnings.add(
                                "Raise a limit for service " + name + " first: " + it.message())));
    List<Inventory.Node> managers =
        source.nodesUp().stream().filter(Inventory.Node::hasManagerRole).toList();
    if (managers.size() > 1) {
      warnings.add(
          "The managers must also reach each other at TCP port "
              + managers.stream()
                  .map(MigrationPlan::raftPort)
                  .distinct()
                  .collect(Collectors.joining(", ")));
    }
    return warnings;
  }

  private static String raftPort(Inventory.Node manager) {
    String port = manager.manager().replaceFirst(".*:", ""); // manager() is host:port
    return Integer.toString(
        new NodePorts(port.matches("\\d{1,5}") ? Integer.parseInt(port) : 2377).raft());
  }

  private static boolean hasUnnamedVolume(Inventory.Service service) {
    return Optional.ofNullable(service.spec().taskTemplate())
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::mounts)
        .orElse(List.of())
        .stream()
        .anyMatch(
            it -> "volume".equals(it.type()) && (it.source() == null || it.source().isEmpty()));
  }

  private static Stream<String> services(Inventory source, Predicate<Inventory.Service> filter) {
    return source.services().entrySet().stream()
        .filter(each -> filter.test(each.getValue()))
        .map(Map.Entry::getKey);
  }

  private static void addWarning(List<String> warnings, String message, Stream<String> names) {
    String list = names.distinct().collect(Collectors.joining(", "));
    if (!list.isEmpty()) {
      warnings.add(message + ": " + list);
    }
  }
}
