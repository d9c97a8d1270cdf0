package io.skep.entity.service;

import io.skep.model.Sealed;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import org.jspecify.annotations.Nullable;

/** Commands to a service. Specs must be validated before. */
public sealed interface ServiceCommand {
  /**
   * Creates the service. The admission rules have checked that it does not conflict with other
   * objects.
   *
   * @param registryAuth the registry credentials for its image, null if none are needed
   */
  record CreateService(ServiceSpec spec, @Nullable Sealed registryAuth) implements ServiceCommand {
    /** Creates a service whose image needs no credentials. */
    public CreateService(ServiceSpec spec) {
      this(spec, null);
    }
  }

  /**
   * Replaces the spec.
   *
   * @param expectedRevision the {@link Service#revision} that the client has seen
   * @param registryAuth the registry credentials from now on; null removes the present ones
   */
  record UpdateService(ServiceSpec spec, long expectedRevision, @Nullable Sealed registryAuth)
      implements ServiceCommand {
    /** Replaces the spec with one whose image needs no credentials. */
    public UpdateService(ServiceSpec spec, long expectedRevision) {
      this(spec, expectedRevision, null);
    }
  }

  /** Rolls back to the previous spec at a user's request; the two specs are swapped. */
  record RollBackService(long expectedRevision, UpdateStatus status) implements ServiceCommand {}

  /**
   * Rolls back to an earlier spec at a user's request; the present one becomes the previous one.
   *
   * @param revision the earlier revision that had {@code spec}
   * @param registryAuth the registry credentials of that revision
   */
  record RevertService(
      ServiceSpec spec,
      long revision,
      long expectedRevision,
      UpdateStatus status,
      @Nullable Sealed registryAuth)
      implements ServiceCommand {}

  /**
   * Rolls back to the previous spec because the update to {@code revision} failed; clears the
   * previous spec.
   */
  record FallBackService(long revision, UpdateStatus status) implements ServiceCommand {}

  /** Records the progress of the update to {@code revision}. */
  record SetUpdateStatus(long revision, UpdateStatus status) implements ServiceCommand {}

  /** Removes the service; its tasks are removed after it. */
  record RemoveService() implements ServiceCommand {}

  /** Carries out another command, and gives the service these addresses. */
  record Addressed(ServiceCommand command, ServiceAddresses addresses) implements ServiceCommand {}
}
