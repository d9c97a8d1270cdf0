package io.skep.entity.deployment;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.stack.Dependency;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a stack deployment does to one service.
 *
 * @param from the service when the step was planned; null for CREATE and KEEP
 * @param to the target version; null for REMOVE and KEEP
 * @param successor the id under which a rollback re-creates a removed service; else null
 * @param fallback the rollback target if {@code from} belongs to a paused update; else null
 */
public record ServiceStep(
    ServiceId id,
    String name,
    Action action,
    @Nullable Version from,
    @Nullable Version to,
    List<Dependency> dependencies,
    @Nullable ServiceId successor,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Version fallback) {
  public enum Action {
    CREATE,
    UPDATE,
    /** Rolls the service back, without trial (canary) tasks and without running a job. */
    REVERT,
    REMOVE,
    /** Leaves the service unchanged; other steps may still wait for it. */
    KEEP;

    public String apiName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A spec with its encrypted registry credentials.
   *
   * @param revision the service revision that had this spec; 0 if none had
   * @param ending how a Compose service had exited with this spec; null if it had not, and before
   *     version 4 of the storage format
   */
  public record Version(
      ServiceSpec spec,
      @Nullable Sealed registryAuth,
      long revision,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Ending ending) {
    public Version(ServiceSpec spec, @Nullable Sealed registryAuth, long revision) {
      this(spec, registryAuth, revision, null);
    }

    public Version withSpec(ServiceSpec other) {
      return new Version(other, registryAuth, revision, ending);
    }
  }

  /** How a service exited whose restart policy does not restart it. */
  public enum Ending {
    COMPLETED,
    FAILED
  }

  public ServiceStep {
    dependencies = List.copyOf(dependencies);
  }

  public ServiceStep(
      ServiceId id,
      String name,
      Action action,
      @Nullable Version from,
      @Nullable Version to,
      List<Dependency> dependencies,
      @Nullable ServiceId successor) {
    this(id, name, action, from, to, dependencies, successor, null);
  }

  /** Returns the version that a rollback restores; null if a rollback removes the service. */
  public @Nullable Version rollbackTarget() {
    return fallback == null ? from : fallback;
  }

  public boolean changesService() {
    return action != Action.KEEP;
  }

  /** Whether the step leaves the service stopped (by a label), so that it runs no tasks. */
  public boolean stopsService() {
    return to != null && StoppedLabel.isStopped(to.spec());
  }

  public boolean startsService() {
    return from != null && to != null && StoppedLabel.isStopped(from.spec()) && !stopsService();
  }

  public Stream<ServiceSpec> specs() {
    return Stream.concat(Stream.ofNullable(from), Stream.ofNullable(to)).map(Version::spec);
  }

  public boolean dependsOn(String serviceName) {
    return dependencies.stream().anyMatch(each -> each.service().equals(serviceName));
  }

  public ServiceStep withDependencies(List<Dependency> others) {
    return new ServiceStep(id, name, action, from, to, others, successor, fallback);
  }

  public ServiceStep withSpec(ServiceSpec spec) {
    Version next = Objects.requireNonNull(to).withSpec(spec);
    return new ServiceStep(id, name, action, from, next, dependencies, successor, fallback);
  }

  public ServiceStep withRegistryAuth(@Nullable Sealed registryAuth) {
    Version next = Objects.requireNonNull(to);
    Version changed = new Version(next.spec(), registryAuth, next.revision(), next.ending());
    return new ServiceStep(id, name, action, from, changed, dependencies, successor, fallback);
  }

  /** Returns a copy with only the id, name and action. */
  public ServiceStep summary() {
    return new ServiceStep(id, name, action, null, null, List.of(), null);
  }
}
