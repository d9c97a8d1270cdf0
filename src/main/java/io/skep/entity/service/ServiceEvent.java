package io.skep.entity.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Sealed;
import io.skep.model.address.ServiceAddresses;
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
   */
  record ServiceCreated(
      ServiceSpec spec,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Sealed registryAuth,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ServiceAddresses addresses)
      implements ServiceEvent {
    /** An event without registry credentials and addresses. */
    public ServiceCreated(ServiceSpec spec) {
      this(spec, null, null);
    }
  }

  /**
   * The spec was replaced. The old one becomes the previous spec, together with its credentials,
   * and the update status is cleared.
   *
   * @param registryAuth the registry credentials for the new image, null if none are needed
   */
  record ServiceUpdated(
      ServiceSpec spec,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Sealed registryAuth,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ServiceAddresses addresses)
      implements ServiceEvent {
    /** An event without registry credentials and addresses. */
    public ServiceUpdated(ServiceSpec spec) {
      this(spec, null, null);
    }
  }

  /**
   * The service was rolled back to an earlier spec.
   *
   * @param previousSpec the spec for another rollback, null after an automatic one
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

  /** The update made progress, or ended. */
  record UpdateStatusChanged(UpdateStatus status) implements ServiceEvent {}

  /** The service was removed; its tasks are removed after it. */
  record ServiceRemoved() implements ServiceEvent {}
}
