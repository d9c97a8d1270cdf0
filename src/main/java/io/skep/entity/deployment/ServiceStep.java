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
 * What a deployment does to one service.
 *
 * @param from the service when the step was planned; null if it creates or keeps the service
 * @param to null if it removes or keeps the service
 * @param successor the id under which a removed service comes back; null for other actions
 * @param fallback where the way back leads if {@code from} is that of a paused update; else null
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
  /** What happens to the service. */
  public enum Action {
    CREATE,
    UPDATE,
    /** Rolls back: there are no canaries, and a job does not run. */
    REVERT,
    REMOVE,
    /** Nothing, but others may wait for it. */
    KEEP;

    /** Returns the name in lower case. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A spec with its registry credentials.
   *
   * @param revision the one that had this spec; 0 if none had
   * @param ending how a service of Compose had ended with it; null if it had not, and before format
   *     4
   */
  public record Version(
      ServiceSpec spec,
      @Nullable Sealed registryAuth,
      long revision,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Ending ending) {
    /** One with which the service is to run. */
    public Version(ServiceSpec spec, @Nullable Sealed registryAuth, long revision) {
      this(spec, registryAuth, revision, null);
    }

    /** Returns it with another spec. */
    public Version withSpec(ServiceSpec other) {
      return new Version(other, registryAuth, revision, ending);
    }
  }

  /** How a service has ended that its restart policy does not start again. */
  public enum Ending {
    COMPLETED,
    FAILED
  }

  /** Copies the list. */
  public ServiceStep {
    dependencies = List.copyOf(dependencies);
  }

  /** A step whose way back leads to where it came from. */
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

  /** Returns what the service gets if the step is taken back; null if it is removed then. */
  public @Nullable Version back() {
    return fallback == null ? from : fallback;
  }

  /** Whether it changes the service. */
  public boolean changes() {
    return action != Action.KEEP;
  }

  /** Whether it leaves its service stopped. */
  public boolean stops() {
    return to != null && StoppedLabel.isOn(to.spec());
  }

  /** Whether it starts a service that was stopped. */
  public boolean starts() {
    return from != null && to != null && StoppedLabel.isOn(from.spec()) && !stops();
  }

  /** Returns the specs before and after it, as far as it has them. */
  public Stream<ServiceSpec> specs() {
    return Stream.concat(Stream.ofNullable(from), Stream.ofNullable(to)).map(Version::spec);
  }

  /** Whether it waits for the service with this name. */
  public boolean follows(String service) {
    return dependencies.stream().anyMatch(each -> each.service().equals(service));
  }

  /** Returns the step with other dependencies. */
  public ServiceStep after(List<Dependency> others) {
    return new ServiceStep(id, name, action, from, to, others, successor, fallback);
  }

  /** Returns the step with another spec to give the service. */
  public ServiceStep withSpec(ServiceSpec spec) {
    Version next = Objects.requireNonNull(to).withSpec(spec);
    return new ServiceStep(id, name, action, from, next, dependencies, successor, fallback);
  }

  /** Returns the step with another registry login to give the service. */
  public ServiceStep withLogin(@Nullable Sealed login) {
    Version next = Objects.requireNonNull(to);
    Version changed = new Version(next.spec(), login, next.revision(), next.ending());
    return new ServiceStep(id, name, action, from, changed, dependencies, successor, fallback);
  }

  /** Returns the step without specs. */
  public ServiceStep outline() {
    return new ServiceStep(id, name, action, null, null, List.of(), null);
  }
}
