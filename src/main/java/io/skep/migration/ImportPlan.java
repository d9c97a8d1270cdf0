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
 * Plans the import of a Docker Swarm into Skep. Objects whose names exist there stay unchanged.
 *
 * @param supplied the names of the secrets whose content the user has supplied
 */
public record ImportPlan(
    Inventory source, Inventory target, Set<String> supplied, ImportScope scope) {
  /** The availability of a node from its join in a migration until it gets its old labels. */
  public static final String JOINING = "pause";

  /** Returns the volumes and paths to look for on the nodes of the target. */
  public List<String> questions() {
    return services().questions().distinct().toList();
  }

  /** Returns the steps in dependency order. */
  public List<ImportStep> steps(FoundData found) {
    return Stream.of(
            source.nodes().stream().map(this::node),
            networks(),
            each(SECRET, source.secrets(), target.secrets(), this::secret),
            each(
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
        scope instanceof ImportScope.HostByHost hostByHost ? hostByHost.detached() : Set.of(),
        secret -> target.secrets().containsKey(secret) || hasContent(secret));
  }

  /** Migrating a whole swarm also copies the ingress network, so that no subnet must change. */
  private Stream<ImportStep> networks() {
    SortedMap<String, NetworkSpec> wanted = new TreeMap<>(source.networks());
    SortedMap<String, NetworkSpec> present = new TreeMap<>(target.networks());
    Optional<ImportStep> ingress = Optional.empty();
    if (scope instanceof ImportScope.WholeSwarm) {
      wanted.values().removeIf(NetworkSpec::ingress);
      present.values().removeIf(NetworkSpec::ingress);
      ingress = NetworkCopies.ingress(source, target);
    }
    NetworkCopies copies = new NetworkCopies(present.values());
    return Stream.concat(
        ingress.stream(),
        each(
                NETWORK,
                wanted,
                present,
                (name, network) ->
                    network.ingress()
                        ? ImportStep.idle(
                            Action.SKIP, NETWORK, name, "Skep has its own ingress network")
                        : copies.step(name, network))
            .sorted(Comparator.comparing(NetworkCopies::takesAnySubnet)));
  }

  private static <T> Stream<ImportStep> each(
      EntityKind kind,
      SortedMap<String, T> wanted,
      SortedMap<String, T> present,
      BiFunction<String, T, ImportStep> copy) {
    return wanted.entrySet().stream()
        .map(
            each ->
                present.containsKey(each.getKey())
                    ? ImportStep.idle(Action.KEEP, kind, each.getKey(), "is there already")
                    : copy.apply(each.getKey(), each.getValue()));
  }

  /** Returns the host name of the only manager that is not down. */
  static Optional<String> lastManager(Inventory swarm) {
    List<Inventory.Node> managers =
        swarm.nodesUp().stream().filter(Inventory.Node::manages).toList();
    return managers.size() == 1 ? Optional.of(managers.getFirst().hostname()) : Optional.empty();
  }

  private ImportStep node(Inventory.Node old) {
    String name = old.hostname();
    boolean whole = scope instanceof ImportScope.WholeSwarm;
    List<Inventory.Node> found =
        target.nodesUp().stream().filter(node -> node.hostname().equals(name)).toList();
    if (whole && old.down() && source.hasHost(name)) {
      return ImportStep.idle(Action.SKIP, NODE, name, "is an earlier node of that host");
    }
    if (found.isEmpty() && !whole && lastManager(source).equals(Optional.of(name))) {
      return ImportStep.idle(
          Action.WAIT,
          NODE,
          name,
          "has not joined yet; it is the last manager, so all that is not copied is lost when it"
              + " leaves");
    }
    if (found.size() != 1) {
      String why = found.isEmpty() ? "has not joined yet" : "several nodes have this name";
      return ImportStep.idle(Action.WAIT, NODE, name, why);
    }
    Inventory.Node node = found.getFirst();
    boolean joins =
        whole && node.availability().equals(JOINING) && !old.availability().equals(JOINING);
    return !joins && node.labels().keySet().containsAll(old.labels().keySet())
        ? ImportStep.idle(Action.KEEP, NODE, name, "has all labels")
        : new ImportStep(
            Action.LABEL,
            NODE,
            name,
            "",
            new LabelNode(node.id(), old.labels(), joins ? old.availability() : null));
  }

  private ImportStep secret(String name, PayloadSpec spec) {
    return hasContent(name)
        ? ImportStep.create(SECRET, name, new CreateSecret(spec))
        : ImportStep.idle(
            Action.MISSING,
            SECRET,
            name,
            "put its content into DIR/" + name + " and give --secrets DIR");
  }

  private boolean hasContent(String secret) {
    PayloadSpec spec = source.secrets().get(secret);
    return supplied.contains(secret) || (spec != null && spec.hasDriver());
  }
}
