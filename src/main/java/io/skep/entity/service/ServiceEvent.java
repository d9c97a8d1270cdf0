package io.skep.entity.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Sealed;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import org.jspecify.annotations.Nullable;

/**
 * The stored events of a service. The "storage format" is the version of the log's contents; fields
 * that an older format or release did not write are null. {@code Sealed} values are encrypted. An
 * update "changes the application" if it does more than scale, stop, start, run or rebalance the
 * service. Canaries are trial tasks of a new spec.
 */
public sealed interface ServiceEvent {
  /** The service's new addresses; null if unchanged, or if an early release wrote the event. */
  default @Nullable ServiceAddresses addresses() {
    return null;
  }

  /** The service was created, with revision 1. See {@link ServiceUpdated} for the components. */
  record ServiceCreated(
      ServiceSpec spec,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Sealed registryAuth,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ServiceAddresses addresses,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Replicated declared,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable UpdateStatus rest)
      implements ServiceEvent {
    public ServiceCreated(
        ServiceSpec spec,
        @Nullable Sealed registryAuth,
        @Nullable ServiceAddresses addresses,
        @Nullable Replicated declared) {
      this(spec, registryAuth, addresses, declared, null);
    }

    public ServiceCreated(
        ServiceSpec spec, @Nullable Sealed registryAuth, @Nullable ServiceAddresses addresses) {
      this(spec, registryAuth, addresses, null);
    }

    public ServiceCreated(ServiceSpec spec) {
      this(spec, null, null);
    }
  }

  /**
   * The spec was replaced, and the update status is cleared. If {@link #replacesPreviousSpec}
   * holds, the old spec becomes the previous one, together with its credentials.
   *
   * @param automatic set if Skep itself made the update, but never before storage format 3
   * @param declared the replicas that a user last specified for an autoscaled service; null for
   *     other services, for automatic updates, and in events of earlier releases
   * @param minor set if a user's update of an automated service leaves the application unchanged
   * @param canaries what happens to canary tasks; null if the update involves none
   * @param rest the update status if the service must rest, i.e. run no tasks; else null
   */
  record ServiceUpdated(
      ServiceSpec spec,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Sealed registryAuth,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ServiceAddresses addresses,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Automatic automatic,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Replicated declared,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Minor minor,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CanaryStep canaries,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable UpdateStatus rest)
      implements ServiceEvent {
    public enum Minor {
      /** Scales, stops or starts the service, runs the job, or resumes a paused update. */
      OPERATION,
      /** Records only new credentials or declared replicas; keeps revision, status and time. */
      NOTE
    }

    public ServiceUpdated(
        ServiceSpec spec,
        @Nullable Sealed registryAuth,
        @Nullable ServiceAddresses addresses,
        @Nullable Automatic automatic,
        @Nullable Replicated declared,
        @Nullable Minor minor,
        @Nullable CanaryStep canaries) {
      this(spec, registryAuth, addresses, automatic, declared, minor, canaries, null);
    }

    public ServiceUpdated(
        ServiceSpec spec,
        @Nullable Sealed registryAuth,
        @Nullable ServiceAddresses addresses,
        @Nullable Automatic automatic,
        @Nullable Replicated declared,
        @Nullable Minor minor) {
      this(spec, registryAuth, addresses, automatic, declared, minor, null);
    }

    public ServiceUpdated(
        ServiceSpec spec, @Nullable Sealed registryAuth, @Nullable ServiceAddresses addresses) {
      this(spec, registryAuth, addresses, null, null, null);
    }

    public ServiceUpdated(ServiceSpec spec) {
      this(spec, null, null);
    }

    /** Whether the old spec becomes the rollback target; not if only canaries ran it. */
    public boolean replacesPreviousSpec() {
      return changesApplication() && (canaries == null || canaries == CanaryStep.START);
    }

    public boolean changesApplication() {
      return minor == null && (automatic == null || automatic.kind().changesApplication());
    }
  }

  /**
   * The service was rolled back to an earlier spec.
   *
   * @param previousSpec the target of a further rollback; null if a failed update caused this one
   * @param toRevision the revision that the user has requested, null for the previous one
   */
  record ServiceRolledBack(
      ServiceSpec spec,
      @Nullable ServiceSpec previousSpec,
      UpdateStatus status,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Sealed registryAuth,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Sealed previousRegistryAuth,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long toRevision,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ServiceAddresses addresses)
      implements ServiceEvent {
    public ServiceRolledBack(
        ServiceSpec spec,
        @Nullable ServiceSpec previousSpec,
        UpdateStatus status,
        @Nullable Sealed registryAuth,
        @Nullable Sealed previousRegistryAuth,
        @Nullable Long toRevision) {
      this(spec, previousSpec, status, registryAuth, previousRegistryAuth, toRevision, null);
    }

    public ServiceRolledBack(
        ServiceSpec spec,
        @Nullable ServiceSpec previousSpec,
        UpdateStatus status,
        @Nullable Sealed registryAuth,
        @Nullable Sealed previousRegistryAuth) {
      this(spec, previousSpec, status, registryAuth, previousRegistryAuth, null);
    }

    public ServiceRolledBack(
        ServiceSpec spec, @Nullable ServiceSpec previousSpec, UpdateStatus status) {
      this(spec, previousSpec, status, null, null, null);
    }
  }

  /** The canaries were promoted, so the update replaces the old tasks. Since storage format 3. */
  record CanariesPromoted(UpdateStatus status) implements ServiceEvent {}

  record UpdateStatusChanged(UpdateStatus status) implements ServiceEvent {}

  record ServiceRemoved() implements ServiceEvent {}
}
