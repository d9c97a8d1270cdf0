package io.skep.entity.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Sealed;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import org.jspecify.annotations.Nullable;

/** Events of a service. */
public sealed interface ServiceEvent {
  /**
   * The addresses that the service has from now on. Null if they stay as they are, and in events of
   * early versions, for which the view derives them.
   */
  default @Nullable ServiceAddresses addresses() {
    return null;
  }

  /**
   * The service was created, with revision 1.
   *
   * @param registryAuth the registry credentials for its image, null if none are needed
   * @param declared the replicas that the user has named for an autoscaled service; null for other
   *     services, and in events of earlier releases
   * @param rest the update status with which it {@link Service#rests}; null if it runs
   */
  record ServiceCreated(
      ServiceSpec spec,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Sealed registryAuth,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ServiceAddresses addresses,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Replicated declared,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable UpdateStatus rest)
      implements ServiceEvent {
    /** An event of a service that runs. */
    public ServiceCreated(
        ServiceSpec spec,
        @Nullable Sealed registryAuth,
        @Nullable ServiceAddresses addresses,
        @Nullable Replicated declared) {
      this(spec, registryAuth, addresses, declared, null);
    }

    /** An event of a service without autoscaling. */
    public ServiceCreated(
        ServiceSpec spec, @Nullable Sealed registryAuth, @Nullable ServiceAddresses addresses) {
      this(spec, registryAuth, addresses, null);
    }

    /** An event without registry credentials and addresses. */
    public ServiceCreated(ServiceSpec spec) {
      this(spec, null, null);
    }
  }

  /**
   * The spec was replaced, and the update status is cleared. If this {@link #movesPrevious}, the
   * old spec becomes the previous one, together with its credentials.
   *
   * @param registryAuth the registry credentials for the new image, null if none are needed
   * @param automatic null for a user's update, and for all updates before format 3
   * @param declared the replicas that a user has last named for an autoscaled service; null for
   *     other services, for automatic updates, and in events of earlier releases
   * @param minor set if a user's update of an automated service is no change of the application;
   *     null before format 3
   * @param canaries null if the update has nothing to do with canaries, and before format 3
   * @param rest the update status with which it {@link Service#rests}; null if it runs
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
    /** The ways in which a user's update can leave the application as it is. */
    public enum Minor {
      /** It scales, stops or starts the service, runs the job or resumes a paused update. */
      OPERATION,
      /**
       * It only notes other credentials or declared replicas. The revision, the update status and
       * the time of the last update stay.
       */
      NOTE
    }

    /** An update of a service that runs. */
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

    /** An update without canaries. */
    public ServiceUpdated(
        ServiceSpec spec,
        @Nullable Sealed registryAuth,
        @Nullable ServiceAddresses addresses,
        @Nullable Automatic automatic,
        @Nullable Replicated declared,
        @Nullable Minor minor) {
      this(spec, registryAuth, addresses, automatic, declared, minor, null);
    }

    /** An update of a service without automation. */
    public ServiceUpdated(
        ServiceSpec spec, @Nullable Sealed registryAuth, @Nullable ServiceAddresses addresses) {
      this(spec, registryAuth, addresses, null, null, null);
    }

    /** An event without registry credentials and addresses. */
    public ServiceUpdated(ServiceSpec spec) {
      this(spec, null, null);
    }

    /** Whether the next rollback returns to the spec before it; never to one of canaries alone. */
    public boolean movesPrevious() {
      return changesApplication() && (canaries == null || canaries == CanaryStep.START);
    }

    /** Whether the next rollback takes this update back. */
    public boolean changesApplication() {
      return minor == null && (automatic == null || automatic.kind().changesApplication());
    }
  }

  /**
   * The service was rolled back to an earlier spec.
   *
   * @param previousSpec the spec for another rollback, null after that of a failed update
   * @param registryAuth the registry credentials of {@code spec}
   * @param previousRegistryAuth the registry credentials of {@code previousSpec}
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
    /** An event without addresses. */
    public ServiceRolledBack(
        ServiceSpec spec,
        @Nullable ServiceSpec previousSpec,
        UpdateStatus status,
        @Nullable Sealed registryAuth,
        @Nullable Sealed previousRegistryAuth,
        @Nullable Long toRevision) {
      this(spec, previousSpec, status, registryAuth, previousRegistryAuth, toRevision, null);
    }

    /** A rollback to the previous spec. */
    public ServiceRolledBack(
        ServiceSpec spec,
        @Nullable ServiceSpec previousSpec,
        UpdateStatus status,
        @Nullable Sealed registryAuth,
        @Nullable Sealed previousRegistryAuth) {
      this(spec, previousSpec, status, registryAuth, previousRegistryAuth, null);
    }

    /** A rollback to the previous spec, without registry credentials. */
    public ServiceRolledBack(
        ServiceSpec spec, @Nullable ServiceSpec previousSpec, UpdateStatus status) {
      this(spec, previousSpec, status, null, null, null);
    }
  }

  /** The canaries were promoted, so the update goes on to replace the old tasks. From format 3. */
  record CanariesPromoted(UpdateStatus status) implements ServiceEvent {}

  /** The update made progress, or ended. */
  record UpdateStatusChanged(UpdateStatus status) implements ServiceEvent {}

  /** The service was removed; its tasks are removed after it. */
  record ServiceRemoved() implements ServiceEvent {}
}
