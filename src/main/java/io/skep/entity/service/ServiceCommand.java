package io.skep.entity.service;

import io.skep.model.Sealed;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Commands to a service. The caller must have validated the specs. A revision is a numbered version
 * of the spec, and {@code expectedRevision} the one that the sender has seen. {@code status} is the
 * update status to set. {@link Sealed} means encrypted.
 */
public sealed interface ServiceCommand {
  /**
   * Creates the service; the caller has checked for conflicts with other objects. {@code
   * idleStatus} is the update status if it must run no tasks, as when stopped; else null.
   */
  record CreateService(
      ServiceSpec spec, @Nullable Sealed registryAuth, @Nullable UpdateStatus idleStatus)
      implements ServiceCommand {
    public CreateService(ServiceSpec spec, @Nullable Sealed registryAuth) {
      this(spec, registryAuth, null);
    }

    public CreateService(ServiceSpec spec) {
      this(spec, null);
    }
  }

  /**
   * Replaces the spec. {@link AutomatedSpecs#afterUpdate} merges in what automation, such as
   * autoscaling or a schedule, has set.
   *
   * @param spec may omit the number of replicas if it enables autoscaling
   * @param registryAuth the new registry credentials; null removes the current ones
   * @param idleStatus as in {@link CreateService}
   */
  record UpdateService(
      ServiceSpec spec,
      long expectedRevision,
      @Nullable Sealed registryAuth,
      Source source,
      @Nullable UpdateStatus idleStatus)
      implements ServiceCommand {
    public enum Source {
      /** The client wrote the whole spec, as {@code docker stack deploy} does. */
      WHOLE_SPEC,
      /** The client read the current spec and changed it, as {@code docker service scale} does. */
      EDITED
    }

    public UpdateService(
        ServiceSpec spec, long expectedRevision, @Nullable Sealed registryAuth, Source source) {
      this(spec, expectedRevision, registryAuth, source, null);
    }

    public UpdateService(ServiceSpec spec, long expectedRevision, @Nullable Sealed registryAuth) {
      this(spec, expectedRevision, registryAuth, Source.WHOLE_SPEC);
    }

    public UpdateService(ServiceSpec spec, long expectedRevision) {
      this(spec, expectedRevision, null);
    }
  }

  /**
   * Replaces the spec on behalf of automation, such as the autoscaler. Registry credentials stay.
   *
   * @param version the index of the event that last changed the service's desired state
   * @param reason the text that is recorded as the cause of the event
   * @param due the time at which a scheduled job's run became due; null for other kinds
   */
  record ChangeAutomatically(
      Automatic.Kind kind,
      ServiceSpec spec,
      long expectedRevision,
      long version,
      String reason,
      @Nullable Instant due)
      implements ServiceCommand {
    public ChangeAutomatically(
        Automatic.Kind kind, ServiceSpec spec, long expectedRevision, long version, String reason) {
      this(kind, spec, expectedRevision, version, reason, null);
    }
  }

  /** A user's rollback: swaps the current and the previous spec. */
  record RollBackService(long expectedRevision, UpdateStatus status, boolean keepsRegistryAuth)
      implements ServiceCommand {
    public RollBackService(long expectedRevision, UpdateStatus status) {
      this(expectedRevision, status, false);
    }
  }

  /** A user's rollback to an earlier revision. The current spec becomes the previous one. */
  record RollBackToRevision(
      ServiceSpec spec,
      long revision,
      long expectedRevision,
      UpdateStatus status,
      @Nullable Sealed registryAuth)
      implements ServiceCommand {}

  /**
   * The automatic rollback after the update to {@code revision} failed; clears the previous spec.
   * If that update only rebalanced tasks among nodes, just the rebalancing is reverted.
   */
  record RollBackFailedUpdate(long revision, UpdateStatus status, boolean keepsRegistryAuth)
      implements ServiceCommand {
    public RollBackFailedUpdate(long revision, UpdateStatus status) {
      this(revision, status, false);
    }
  }

  /**
   * Lets an update that has so far replaced only a few tasks (the canaries) proceed to all tasks,
   * unless an update after {@code revision} superseded it.
   *
   * @param message the new message of the update status
   * @param replacesNoTask whether the update replaces no task, so that no canary has to run
   */
  record PromoteCanaries(long revision, String message, boolean replacesNoTask)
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

  /** Executes another command, and gives the service these virtual IPs and published ports. */
  record WithAddresses(ServiceCommand command, ServiceAddresses addresses)
      implements ServiceCommand {}

  /** Executes another command, but writes only events that older Skep releases can read. */
  record InOldFormat(ServiceCommand command) implements ServiceCommand {}
}
