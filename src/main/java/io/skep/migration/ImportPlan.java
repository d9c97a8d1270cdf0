package io.skep.migration;

import static io.skep.model.EntityKind.CONFIG;
import static io.skep.model.EntityKind.NETWORK;
import static io.skep.model.EntityKind.NODE;
import static io.skep.model.EntityKind.SECRET;
import static io.skep.model.EntityKind.SERVICE;

import io.skep.migration.ImportStep.Action;
import io.skep.migration.ImportStep.CreateConfig;
import io.skep.migration.ImportStep.CreateSecret;
import io.skep.migration.ImportStep.CreateService;
import io.skep.migration.ImportStep.LabelNode;
import io.skep.model.EntityKind;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.SecretReference;
import io.skep.model.volume.ClusterMount;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Plans the copy of another swarm. Objects whose names exist are kept as they are.
 *
 * @param supplied the secrets whose content the user has supplied
 * @param named the services to copy; empty for all that can run twice without harm
 * @param detached the cluster volumes that the user knows to be attached to no node
 */
public record ImportPlan(
    Inventory source,
    Inventory target,
    Set<String> supplied,
    Set<String> named,
    Set<String> detached) {
  /** Returns the steps, each after those that it needs. */
  public List<ImportStep> steps() {
    NetworkCopies networks = new NetworkCopies(target.networks().values());
    return Stream.of(
            source.nodes().stream().map(this::node),
            each(NETWORK, Inventory::networks, networks::step)
                .sorted(Comparator.comparing(NetworkCopies::takesAnySubnet)),
            each(SECRET, Inventory::secrets, this::secret),
            each(
                CONFIG,
                Inventory::configs,
                (name, config) -> ImportStep.create(CONFIG, name, new CreateConfig(config))),
            volumes().steps(),
            each(SERVICE, Inventory::services, this::service))
        .flatMap(steps -> steps)
        .toList();
  }

  private VolumeCopies volumes() {
    return new VolumeCopies(
        source,
        target,
        detached,
        secret -> target.secrets().containsKey(secret) || hasContent(secret));
  }

  private <T> Stream<ImportStep> each(
      EntityKind kind,
      Function<Inventory, SortedMap<String, T>> objects,
      BiFunction<String, T, ImportStep> copy) {
    return objects.apply(source).entrySet().stream()
        .map(
            each ->
                objects.apply(target).containsKey(each.getKey())
                    ? ImportStep.idle(Action.KEEP, kind, each.getKey(), "is there already")
                    : copy.apply(each.getKey(), each.getValue()));
  }

  private ImportStep node(Inventory.Node old) {
    String name = old.hostname();
    List<Inventory.Node> found =
        target.nodes().stream()
            .filter(node -> node.hostname().equals(name) && !node.down())
            .toList();
    if (found.size() != 1) {
      String why = found.isEmpty() ? "has not joined yet" : "several nodes have this name";
      return ImportStep.idle(Action.WAIT, NODE, name, why);
    }
    Inventory.Node node = found.getFirst();
    return node.labels().keySet().containsAll(old.labels().keySet())
        ? ImportStep.idle(Action.KEEP, NODE, name, "has all labels")
        : new ImportStep(Action.LABEL, NODE, name, "", new LabelNode(node.id(), old.labels()));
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

  private ImportStep service(String name, Inventory.Service service) {
    Optional<String> skipped = named.contains(name) ? Optional.empty() : whyNot(service.spec());
    if (skipped.isPresent()) {
      return ImportStep.idle(Action.SKIP, SERVICE, name, skipped.get());
    }
    List<String> awaited = volumes().awaitedBy(service.spec());
    // Its tasks would start at once with a volume of that name.
    if (awaited.stream().anyMatch(each -> target.volumes().containsKey(each))) {
      return ImportStep.idle(
          Action.WAIT, SERVICE, name, "needs volume " + String.join(", ", awaited));
    }
    List<String> lacking =
        Optional.ofNullable(service.spec().taskTemplate())
            .map(TaskSpec::containerSpec)
            .map(ContainerSpec::secrets)
            .stream()
            .flatMap(List::stream)
            .map(SecretReference::secretName)
            .map(String::valueOf)
            .filter(secret -> !target.secrets().containsKey(secret) && !hasContent(secret))
            .toList();
    return lacking.isEmpty()
        ? new ImportStep(
            Action.CREATE,
            SERVICE,
            name,
            awaited.isEmpty() ? "" : "its tasks wait for volume " + String.join(", ", awaited),
            new CreateService(ServiceCopy.of(service, source)))
        : ImportStep.idle(Action.WAIT, SERVICE, name, "needs secret " + String.join(", ", lacking));
  }

  /** Returns why a service that the user has not named is not copied; empty if it is. */
  private Optional<String> whyNot(ServiceSpec spec) {
    if (!named.isEmpty()) {
      return Optional.of("is not named");
    }
    if (spec.runsToCompletion()) {
      return Optional.of("the job would run again: copy it with --service");
    }
    if (ClusterMount.of(spec.taskTemplate()).stream().anyMatch(ClusterMount::writes)) {
      return Optional.of("writes to a cluster volume: copy it with --service");
    }
    return spec.writesToStorage()
        ? Optional.of(
            "writes to a volume or bind mount: copy it with --service when its host has moved")
        : Optional.empty();
  }
}
