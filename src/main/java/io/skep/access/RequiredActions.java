package io.skep.access;

import io.skep.model.Immutable;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.ClusterMount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the extra actions that a client must be allowed because of a spec's content, such as
 * using a secret. They come on top of the request's own verb, such as {@code update}.
 */
public final class RequiredActions {
  /** Privileged, because anybody with a join token can add a manager. */
  public static final Action TO_SEE_JOIN_TOKENS = new Action(Verb.PRIVILEGED, Kind.SWARM);

  private RequiredActions() {}

  /** Returns the actions needed to deploy the spec, in its stored form. Scaling needs none. */
  public static List<Action> toDeploy(
      @Nullable ServiceSpec old, ServiceSpec spec, ReferenceResolver references) {
    TaskSpec task = spec.taskTemplate();
    if (task == null || (old != null && old.withMode(spec.mode()).equals(spec))) {
      return List.of();
    }
    List<Action> actions = new ArrayList<>();
    List<NetworkSpec> networks = networks(spec, task, references);
    networks.forEach(network -> actions.add(use(Kind.NETWORK, network.labels())));
    if (task.containerSpec() != null) {
      actions.addAll(useActions(task.containerSpec(), references));
    }
    // A pinned image is in no registry; an adopted volume came from an existing container.
    PinnedImage.of(spec.image())
        .ifPresent(image -> actions.addAll(ImageNames.actionsToUse(image.repository(), old)));
    mountedImages(task)
        .filter(name -> old == null || mountedImages(old.taskTemplate()).noneMatch(name::equals))
        .forEach(name -> actions.addAll(ImageNames.actionsToUse(name, old)));
    AnonymousVolumes.listedInLabel(spec.labels()).stream()
        .filter(each -> old == null || !AnonymousVolumes.listedInLabel(old.labels()).contains(each))
        .forEach(each -> actions.add(use(Kind.VOLUME, Map.of("name", each.volume()))));
    // A service that retains anonymous volumes inherits those of a removed one of the same name.
    if (AnonymousVolumes.areRetained(spec.labels())
        && (old == null
            || !AnonymousVolumes.areRetained(old.labels())
            || !old.label(StackSpec.NAMESPACE).equals(spec.label(StackSpec.NAMESPACE)))) {
      references
          .foreignInheritedVolumes(spec)
          .forEach(name -> actions.add(use(Kind.VOLUME, Map.of("name", name))));
    }
    for (ClusterMount mount : ClusterMount.of(task)) {
      actions.addAll(RequiredVolumeActions.toMount(mount, spec.labels(), references));
    }
    actions.addAll(
        privilegedIf(HostAccess.isGrantedBy(task, networks), Kind.SERVICE, spec.labels()));
    return actions;
  }

  /**
   * Returns the actions needed to keep the stored registry credentials, which were given for the
   * {@code owners}' images. That is privileged if another registry would receive them.
   */
  public static List<Action> toKeepCredentials(List<ServiceSpec> owners, ServiceSpec spec) {
    String registry = ImageName.registry(spec.image());
    return privilegedIf(
        owners.stream().anyMatch(owner -> !ImageName.registry(owner.image()).equals(registry)),
        Kind.SERVICE,
        spec.labels());
  }

  /**
   * Returns the actions needed to enter a task's container, as with exec. The service is null if it
   * was removed, and the labels are those that access rules are matched against.
   */
  public static List<Action> toExec(
      @Nullable ServiceSpec service,
      TaskSpec task,
      Map<String, String> labels,
      boolean allCapabilities,
      ReferenceResolver references) {
    return privilegedIf(
        allCapabilities
            || HostAccess.isGrantedInContainer(task, networks(service, task, references)),
        Kind.SERVICE,
        labels);
  }

  /** Entering a standalone container is privileged, because it may have any host access. */
  public static List<Action> toEnterStandalone() {
    return List.of(new Action(Verb.PRIVILEGED, Kind.CONTAINER));
  }

  /** Changing a node's role is privileged, because the role decides who has the swarm's keys. */
  public static List<Action> toChange(NodeSpec old, NodeSpec spec) {
    return privilegedIf(!Objects.equals(old.role(), spec.role()), Kind.NODE, null);
  }

  /**
   * Returns the actions needed to create ({@code old} is null) or relabel a secret. With a driver
   * that is privileged, because its name and labels can select any secret of the external provider.
   */
  public static List<Action> toChangeSecret(@Nullable PayloadSpec old, PayloadSpec spec) {
    if (!spec.hasDriver() || spec.equals(old)) {
      return List.of();
    }
    return Stream.concat(Stream.ofNullable(old), Stream.of(spec))
        .map(each -> new Action(Verb.PRIVILEGED, Kind.SECRET, each.labels()))
        .toList();
  }

  public static List<Action> toChange(NetworkSpec network) {
    return privilegedIf(HostAccess.isGrantedBy(network), Kind.NETWORK, network.labels());
  }

  /** For a network on the manager's own Docker Engine; the labels are null if unknown. */
  public static List<Action> toChangeLocalNetwork(@Nullable Map<String, String> labels) {
    return List.of(new Action(Verb.PRIVILEGED, Kind.NETWORK, labels));
  }

  private static List<Action> useActions(ContainerSpec container, ReferenceResolver references) {
    return Stream.of(
            streamOrEmpty(container.secrets())
                .map(each -> references.secret(Objects.requireNonNullElse(each.secretId(), "")))
                .map(secret -> use(Kind.SECRET, secret.labels())),
            streamOrEmpty(container.configs())
                .map(each -> references.config(Objects.requireNonNullElse(each.configId(), "")))
                .map(config -> use(Kind.CONFIG, config.labels())),
            streamOrEmpty(container.mounts()).flatMap(RequiredActions::volumeUseAction))
        .flatMap(actions -> actions)
        .toList();
  }

  /** Returns the repositories of the images, pinned by ID, that a task mounts. */
  private static Stream<String> mountedImages(@Nullable TaskSpec task) {
    ContainerSpec container = task == null ? null : task.containerSpec();
    return streamOrEmpty(container == null ? null : container.mounts())
        .filter(Mount::isImage)
        .flatMap(mount -> PinnedImage.repositoryOf(String.valueOf(mount.source())).stream());
  }

  private static Stream<Action> volumeUseAction(Mount mount) {
    String name = mount.source();
    return "volume".equals(mount.type()) && name != null && !name.isEmpty()
        ? Stream.of(use(Kind.VOLUME, Map.of("name", name)))
        : Stream.empty();
  }

  /** Returns the task's networks. Clients before API 1.25 list them in the service spec. */
  private static List<NetworkSpec> networks(
      @Nullable ServiceSpec service, TaskSpec task, ReferenceResolver references) {
    return Stream.concat(
            streamOrEmpty(task.networks()),
            streamOrEmpty(service == null ? null : service.networks()))
        .map(each -> references.network(String.valueOf(each.target())))
        .toList();
  }

  private static Action use(Kind kind, @Nullable Map<String, String> labels) {
    return new Action(Verb.USE, kind, Immutable.sortedOrEmpty(labels));
  }

  private static List<Action> privilegedIf(
      boolean needed, Kind kind, @Nullable Map<String, String> labels) {
    return needed ? List.of(new Action(Verb.PRIVILEGED, kind, labels)) : List.of();
  }

  private static <T> Stream<T> streamOrEmpty(@Nullable List<T> list) {
    return list == null ? Stream.empty() : list.stream();
  }
}
