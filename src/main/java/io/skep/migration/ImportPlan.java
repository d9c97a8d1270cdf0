package io.skep.migration;

import static io.skep.model.EntityKind.CONFIG;
import static io.skep.model.EntityKind.NETWORK;
import static io.skep.model.EntityKind.NODE;
import static io.skep.model.EntityKind.SECRET;

import io.skep.migration.ImportStep.Action;
import io.skep.migration.ImportStep.CreateConfig;
import io.skep.migration.ImportStep.CreateSecret;
import io.skep.migration.ImportStep.LabelNode;
import io.skep.model.EntityKind;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Plans the import of a Docker Swarm (source) into Skep (target): host by host while the old swarm
 * runs, or as a whole once it has stopped. Objects whose names exist in Skep stay unchanged. {@code
 * suppliedSecrets} names the secrets whose content the user has supplied.
 */
public record ImportPlan(
    Inventory source, Inventory target, Set<String> suppliedSecrets, ImportScope scope) {
  /** The availability with which a migrated node joins Skep, until it gets its old labels. */
  public static final String JOIN_AVAILABILITY = "pause";

  /** Returns the local volumes and host paths of services to look for on the target's nodes. */
  public List<String> dataToLocate() {
    return services().dataToLocate().distinct().toList();
  }

  /** Returns the steps in dependency order, given where {@link #dataToLocate} was found. */
  public List<ImportStep> steps(FoundData found) {
    return Stream.of(
            source.nodes().stream().map(this::nodeStep),
            networkSteps(),
            stepsFor(SECRET, source.secrets(), target.secrets(), this::secretStep),
            stepsFor(
                CONFIG,
                source.configs(),
                target.configs(),
                (name, config) -> ImportStep.create(CONFIG, name, new CreateConfig(config))),
            volumes().steps(),
            services().steps(found))
        .flatMap(steps -> steps)
        .toList();
  }

  ServiceImport services() {
    return new ServiceImport(source, target, scope, volumes());
  }

  private VolumeCopies volumes() {
    return new VolumeCopies(
        source,
        target,
        scope instanceof ImportScope.HostByHost hostByHost
            ? hostByHost.detachedVolumes()
            : Set.of(),
        secret -> target.secrets().containsKey(secret) || hasContent(secret));
  }

  /** Migrating a whole swarm also copies the ingress network, so that no subnet must change. */
  private Stream<ImportStep> networkSteps() {
    SortedMap<String, NetworkSpec> desired = new TreeMap<>(source.networks());
    SortedMap<String, NetworkSpec> existing = new TreeMap<>(target.networks());
    Optional<ImportStep> ingress = Optional.empty();
    if (scope instanceof ImportScope.WholeSwarm) {
      desired.values().removeIf(NetworkSpec::ingress);
      existing.values().removeIf(NetworkSpec::ingress);
      ingress = NetworkCopies.ingress(source, target);
    }
    NetworkCopies copies = new NetworkCopies(existing.values());
    return Stream.concat(
        ingress.stream(),
        stepsFor(
                NETWORK,
                desired,
                existing,
                (name, network) ->
                    network.ingress()
                        ? ImportStep.withoutWork(
                            Action.SKIP, NETWORK, name, "Skep has its own ingress network")
                        : copies.step(name, network))
            .sorted(Comparator.comparing(NetworkCopies::needsAutomaticSubnet)));
  }

  private static <T> Stream<ImportStep> stepsFor(
      EntityKind kind,
      SortedMap<String, T> desired,
      SortedMap<String, T> existing,
      BiFunction<String, T, ImportStep> copy) {
    return desired.entrySet().stream()
        .map(
            each ->
                existing.containsKey(each.getKey())
                    ? ImportStep.withoutWork(Action.KEEP, kind, each.getKey(), "is there already")
                    : copy.apply(each.getKey(), each.getValue()));
  }

  /** Returns the host name of the only manager that is not down. */
  static Optional<String> lastManager(Inventory swarm) {
    List<Inventory.Node> managers =
        swarm.nodesUp().stream().filter(Inventory.Node::hasManagerRole).toList();
    return managers.size() == 1 ? Optional.of(managers.getFirst().hostname()) : Optional.empty();
  }

  /** Plans to copy an old node's labels and availability to the Skep node of that host name. */
  private ImportStep nodeStep(Inventory.Node sourceNode) {
    String name = sourceNode.hostname();
    boolean isWholeSwarm = scope instanceof ImportScope.WholeSwarm;
    List<Inventory.Node> sameHostNodes =
        target.nodesUp().stream().filter(targetNode -> targetNode.hostname().equals(name)).toList();
    if (isWholeSwarm && sourceNode.down() && source.isHostUp(name)) {
      return ImportStep.withoutWork(Action.SKIP, NODE, name, "is an earlier node of that host");
    }
    if (sameHostNodes.isEmpty() && !isWholeSwarm && lastManager(source).equals(Optional.of(name))) {
      return ImportStep.withoutWork(
          Action.WAIT,
          NODE,
          name,
          "has not joined yet; it is the last manager, so all that is not copied is lost when it"
              + " leaves");
    }
    if (sameHostNodes.size() != 1) {
      String why = sameHostNodes.isEmpty() ? "has not joined yet" : "several nodes have this name";
      return ImportStep.withoutWork(Action.WAIT, NODE, name, why);
    }
    Inventory.Node targetNode = sameHostNodes.getFirst();
    boolean isJoining =
        isWholeSwarm
            && targetNode.availability().equals(JOIN_AVAILABILITY)
            && !sourceNode.availability().equals(JOIN_AVAILABILITY);
    return !isJoining && targetNode.labels().keySet().containsAll(sourceNode.labels().keySet())
        ? ImportStep.withoutWork(Action.KEEP, NODE, name, "has all labels")
        : new ImportStep(
            Action.LABEL,
            NODE,
            name,
            "",
            new LabelNode(
                targetNode.id(),
                sourceNode.labels(),
                isJoining ? sourceNode.availability() : null));
  }

  private ImportStep secretStep(String name, PayloadSpec spec) {
    return hasContent(name)
        ? ImportStep.create(SECRET, name, new CreateSecret(spec))
        : ImportStep.withoutWork(
            Action.MISSING,
            SECRET,
            name,
            "put its content into DIR/" + name + " and give --secrets DIR");
  }

  private boolean hasContent(String secret) {
    PayloadSpec spec = source.secrets().get(secret);
    return suppliedSecrets.contains(secret) || (spec != null && spec.hasDriver());
  }
}
