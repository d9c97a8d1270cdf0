package io.skep.orchestrator.deploy.draft;

import io.skep.audit.history.LastGoodRevision;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.history.ServiceRevisions;
import io.skep.audit.history.StoredEvents;
import io.skep.audit.undo.References;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.service.Service;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.orchestrator.deploy.ExclusiveResources;
import io.skep.state.SwarmView;
import java.util.Optional;

/** Looks up earlier specs and deployments in the event history, which may be read from disk. */
public record PlanningHistory(StoredEvents history) {
  /**
   * Returns the rollback target for a service whose update is paused: its last fully rolled-out
   * revision, because the paused spec would replace the tasks that still serve. Empty if that
   * revision has other ports or writable storage, or refers to objects that no longer exist.
   */
  Optional<Version> rollbackTarget(SwarmView view, ServiceId id, Service current) {
    UpdateStatus status = current.updateStatus();
    if (status == null || !UpdateState.PAUSED.is(status.state())) {
      return Optional.empty();
    }
    return ServiceRevisions.of(
            history.eventsOf(EntityKind.SERVICE.persistenceId(id.value())), view, id)
        .flatMap(LastGoodRevision::of)
        .map(
            lastGood ->
                new Version(
                    lastGood.spec().withMode(current.spec().mode()),
                    lastGood.registryAuth(),
                    lastGood.number()))
        .filter(lastGood -> ExclusiveResources.haveSameResources(lastGood.spec(), current.spec()))
        .filter(lastGood -> References.allExist(view, lastGood.spec()));
  }

  /** Returns the spec of a removed network; empty if history retention has deleted it. */
  Optional<NetworkSpec> network(String id) {
    return firstEvent(EntityKind.NETWORK.persistenceId(id), NetworkCreated.class)
        .map(NetworkCreated::spec);
  }

  /** Returns the changes that the given deployment undid; empty if it is not an undo. */
  Optional<StackChanges> undoneBy(DeploymentId id) {
    return startEvent(id).map(started -> started.spec().undoes()).flatMap(this::changesOf);
  }

  /** Returns the changes of a deployment; empty if history retention has deleted them. */
  Optional<StackChanges> changesOf(DeploymentId id) {
    return startEvent(id).map(DeploymentStarted::changes);
  }

  private Optional<DeploymentStarted> startEvent(DeploymentId id) {
    return firstEvent(EntityKind.DEPLOYMENT.persistenceId(id.value()), DeploymentStarted.class);
  }

  private <E> Optional<E> firstEvent(String persistenceId, Class<E> type) {
    return history
        .eventsOf(persistenceId)
        .from(1)
        .findFirst()
        .<Object>map(stored -> LoggedEvents.of(stored).recorded().event())
        .filter(type::isInstance)
        .map(type::cast);
  }
}
