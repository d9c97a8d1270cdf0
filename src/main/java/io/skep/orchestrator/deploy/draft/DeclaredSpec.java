package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.model.EntityKind;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.ImageName;
import io.skep.model.spec.container.SecretReference;
import io.skep.model.spec.node.Platform;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.deploy.ExclusiveResources;
import io.skep.state.Endpoints;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Completes the spec of a service from a Compose file, as {@code docker stack deploy} does. */
final class DeclaredSpec {
  private static final Placement ANYWHERE = new Placement(null, null, 0, null);

  private DeclaredSpec() {}

  static String imageInFile(ServiceSpec spec) {
    return spec.label(StackSpec.IMAGE_LABEL).orElse(spec.image());
  }

  /**
   * Adds what the files do not specify: the image's digest and platforms, and the force-update
   * counter. If the registry gave no answer, an unchanged image name keeps its current digest.
   */
  static ServiceSpec complete(
      ServiceSpec declared,
      @Nullable ServiceSpec current,
      StackOptions options,
      boolean keepsDigest) {
    String image = imageInFile(declared);
    StackOptions.Resolved resolved = options.resolvedImages().get(image);
    ServiceSpec spec =
        current == null
            ? declared
            : withDataLabelsOf(current, declared)
                .withTaskTemplate(
                    taskTemplate(declared).withForceUpdate(taskTemplate(current).forceUpdate()));
    StackOptions.Pin pin = options.pinOf(declared).orElse(null); // names the image by its ID
    if (pin != null) {
      return withPlatforms(spec.withImage(pin.image().reference()), pin.platforms());
    }
    String name = ImageName.familiar(image);
    if (current != null && hasImageName(current, name) && (resolved == null || keepsDigest)) {
      return withPlatforms(spec.withImage(current.image()), placement(current).platforms());
    }
    return resolved == null
        ? spec.withImage(name)
        : withPlatforms(
            spec.withImage(name.contains("@") ? name : name + "@" + resolved.digest()),
            resolved.platforms());
  }

  /** Whether the service's image has this familiar (short) name, ignoring a digest or image ID. */
  static boolean hasImageName(ServiceSpec current, String name) {
    return (ImageName.familiar(current.image()) + "@").startsWith(name + "@")
        || PinnedImage.of(current.image()).filter(image -> image.isNamed(name)).isPresent();
  }

  /** Carries over the labels that name the service's anonymous volumes and its data's hosts. */
  private static ServiceSpec withDataLabelsOf(ServiceSpec current, ServiceSpec declared) {
    ServiceSpec spec = AnonymousVolumes.carryOverLabel(declared, current);
    String hosts = current.label(DataHosts.LABEL).orElse(null);
    return hosts == null
            || spec.label(DataHosts.LABEL).isPresent()
            || VolumeChecks.mayStartWithoutData(spec)
        ? spec
        : spec.withLabel(DataHosts.LABEL, hosts);
  }

  /** Keeps the current port order, because clients differ in it and a change replaces tasks. */
  static ServiceSpec withPortOrderOf(ServiceSpec current, ServiceSpec spec) {
    EndpointSpec previous = current.endpointSpec();
    EndpointSpec next = spec.endpointSpec();
    boolean isSame =
        previous != null
            && next != null
            && Objects.equals(previous.mode(), next.mode())
            && Set.copyOf(Endpoints.ports(current)).equals(Set.copyOf(Endpoints.ports(spec)));
    return isSame
        ? new ServiceSpec(
            spec.name(),
            spec.labels(),
            spec.taskTemplate(),
            spec.mode(),
            spec.updateConfig(),
            spec.rollbackConfig(),
            spec.networks(),
            previous)
        : spec;
  }

  /** Whether the specs differ only in fields that replace no task, such as the replica count. */
  static boolean hasSameTasks(ServiceSpec one, ServiceSpec other) {
    return taskTemplate(one).equals(taskTemplate(other))
        && Objects.equals(one.endpointSpec(), other.endpointSpec());
  }

  private static ServiceSpec withPlatforms(ServiceSpec spec, @Nullable List<Platform> platforms) {
    Placement previous = placement(spec);
    return platforms == null || platforms.isEmpty() || previous.platforms() != null
        ? spec
        : spec.withTaskTemplate(
            taskTemplate(spec)
                .withPlacement(
                    new Placement(
                        previous.constraints(),
                        previous.preferences(),
                        previous.maxReplicas(),
                        platforms)));
  }

  /** Returns the relative mount targets, which managers accept but every node rejects. */
  static Stream<String> relativeTargets(ServiceSpec spec) {
    return ExclusiveResources.mounts(taskTemplate(spec))
        .map(mount -> String.valueOf(mount.target()))
        .filter(target -> !target.startsWith("/") && !target.startsWith("{{"));
  }

  static Placement placement(ServiceSpec spec) {
    return Objects.requireNonNullElse(taskTemplate(spec).placement(), ANYWHERE);
  }

  static TaskSpec taskTemplate(ServiceSpec spec) {
    return requireNonNull(spec.taskTemplate());
  }

  /** Fills in the IDs of secrets and configs. Reports each unknown one to {@code missing}. */
  static ServiceSpec resolveReferences(
      ServiceSpec spec,
      BiFunction<EntityKind, String, Optional<SharedObject>> objects,
      Consumer<String> missing) {
    BiFunction<EntityKind, String, SharedObject> find =
        (kind, name) ->
            objects
                .apply(kind, name)
                .orElseGet(
                    () -> {
                      missing.accept(kind + " " + name);
                      return new SharedObject(kind, "", name);
                    });
    return spec.withPayloads(
        secret -> {
          SharedObject found = find.apply(EntityKind.SECRET, String.valueOf(secret.secretName()));
          return new SecretReference(secret.file(), found.id(), found.name());
        },
        config -> {
          SharedObject found = find.apply(EntityKind.CONFIG, String.valueOf(config.configName()));
          return new ConfigReference(config.file(), config.runtime(), found.id(), found.name());
        });
  }
}
