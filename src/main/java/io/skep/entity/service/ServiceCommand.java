package io.skep.entity.service;

import io.skep.model.Sealed;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Commands to a service. Specs must be validated before. */
public sealed interface ServiceCommand {
  /**
   * Creates the service. The admission rules have checked that it does not conflict with other
   * objects.
   *
   * @param registryAuth the registry credentials for its image, null if none are needed
   * @param rest the update status with which it {@link Service#rests}; null if it runs
   */
  record CreateService(ServiceSpec spec, @Nullable Sealed registryAuth, @Nullable UpdateStatus rest)
      implements ServiceCommand {
    /** Creates a service that runs. */
    public CreateService(ServiceSpec spec, @Nullable Sealed registryAuth) {
      this(spec, registryAuth, null);
    }

    /** Creates a service whose image needs no credentials. */
    public CreateService(ServiceSpec spec) {
      this(spec, null);
    }
  }

  /**
   * Replaces the spec; for an automated service, with that of {@link AutomatedSpecs#updated}.
   *
   * @param spec may lack the number of replicas if it asks for autoscaling
   * @param expectedRevision the {@link Service#revision} that the client has seen
   * @param registryAuth the registry credentials from now on; null removes the present ones
   * @param rest the update status with which it {@link Service#rests}; null if it runs
   */
  record UpdateService(
      ServiceSpec spec,
      long expectedRevision,
      @Nullable Sealed registryAuth,
      Source source,
      @Nullable UpdateStatus rest)
      implements ServiceCommand {
    /** Where the client has the spec from. */
    public enum Source {
      /** It has written all of it, as {@code docker stack deploy} does. */
      DECLARED,
      /** It has read the service's spec and changed it, as {@code docker service scale} does. */
      EDITED
    }

    /** Replaces the spec with one that runs. */
    public UpdateService(
        ServiceSpec spec, long expectedRevision, @Nullable Sealed registryAuth, Source source) {
      this(spec, expectedRevision, registryAuth, source, null);
    }

    /** Replaces the spec with a declared one. */
    public UpdateService(ServiceSpec spec, long expectedRevision, @Nullable Sealed registryAuth) {
      this(spec, expectedRevision, registryAuth, Source.DECLARED);
    }

    /** Replaces the spec with one whose image needs no credentials. */
    public UpdateService(ServiceSpec spec, long expectedRevision) {
      this(spec, expectedRevision, null);
    }
  }

  /**
   * Replaces the spec on behalf of automation. The registry credentials stay.
   *
   * @param expectedRevision the {@link Service#revision} that the change was planned for
   * @param version the index of the event that last changed the service's desired state
   * @param reason why, in words for the cause of the event
   * @param due the time at which a run became due; null for other kinds
   */
  record ChangeAutomatically(
      Automatic.Kind kind,
      ServiceSpec spec,
      long expectedRevision,
      long version,
      String reason,
      @Nullable Instant due)
      implements ServiceCommand {
    /** A change that is not a run. */
    public ChangeAutomatically(
        Automatic.Kind kind, ServiceSpec spec, long expectedRevision, long version, String reason) {
      this(kind, spec, expectedRevision, version, reason, null);
    }
  }

  /**
   * Rolls back to the previous spec at a user's request; the two specs are swapped.
   *
   * @param keepsLogin whether the present registry credentials stay
   */
  record RollBackService(long expectedRevision, UpdateStatus status, boolean keepsLogin)
      implements ServiceCommand {
    /** A rollback that also goes back to the previous credentials. */
    public RollBackService(long expectedRevision, UpdateStatus status) {
      this(expectedRevision, status, false);
    }
  }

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
   * previous spec. For a rebalance, see {@link AutomatedSpecs#fallback}.
   *
   * @param keepsLogin whether the present registry credentials stay
   */
  record FallBackService(long revision, UpdateStatus status, boolean keepsLogin)
      implements ServiceCommand {
    /** A rollback that also goes back to the previous credentials. */
    public FallBackService(long revision, UpdateStatus status) {
      this(revision, status, false);
    }
  }

  /**
   * Promotes the canaries, unless an update after {@code revision} has replaced them.
   *
   * @param message that of the update's status from now on
   * @param needless whether the update replaces no task, so that no canary has to run
   */
  record PromoteCanaries(long revision, String message, boolean needless)
      implements ServiceCommand {
    /** A promotion at a user's request. */
    public PromoteCanaries(long revision) {
      this(revision, "canaries promoted on request", false);
    }
  }

  /** Records the progress of the update to {@code revision}. */
  record SetUpdateStatus(long revision, UpdateStatus status) implements ServiceCommand {}

  /** Removes the service; its tasks are removed after it. */
  record RemoveService() implements ServiceCommand {}

  /** Carries out another command, and gives the service these addresses. */
  record Addressed(ServiceCommand command, ServiceAddresses addresses) implements ServiceCommand {}

  /** Carries out another command with plain updates, as formats before 3 know no others. */
  record Plain(ServiceCommand command) implements ServiceCommand {}
}
