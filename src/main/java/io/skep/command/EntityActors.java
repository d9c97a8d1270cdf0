package io.skep.command;

import io.skep.entity.Decider;
import io.skep.entity.EntityMessage;
import io.skep.entity.EventSourcedEntity;
import io.skep.entity.SingleEventDecider;
import io.skep.entity.access.ExecRecordDecider;
import io.skep.entity.access.PolicyDecider;
import io.skep.entity.cluster.ClusterDecider;
import io.skep.entity.config.ConfigDecider;
import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.DeploymentDecider;
import io.skep.entity.move.MoveDecider;
import io.skep.entity.network.NetworkDecider;
import io.skep.entity.node.NodeDecider;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.request.RequestDecider;
import io.skep.entity.retention.RetentionDecider;
import io.skep.entity.secret.SecretDecider;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.subscription.SubscriptionDecider;
import io.skep.entity.task.TaskDecider;
import io.skep.entity.volume.VolumeDecider;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.SubscriptionId;
import io.skep.model.VolumeId;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.jspecify.annotations.Nullable;

/**
 * Creates the persistent actor for each kind of entity. A decider turns an entity's commands into
 * events. The view is the current state of the whole swarm, built from the event log; {@code
 * shared()} is its part with the objects other than nodes, services and tasks.
 */
record EntityActors(PersistenceId persistenceId, InitialEntityStates states) {
  /**
   * Returns the behavior of an entity. Long-lived entities start from the view, because some of
   * their events may be archived. The others keep all their events while they exist, and replay
   * them. Throws for {@link EntityKind#TERM} (Raft terms), which takes no commands.
   */
  static Behavior<? extends EntityMessage<?>> behavior(
      EntityKind kind, String id, InitialEntityStates states) {
    return new EntityActors(PersistenceId.ofUniqueId(kind.persistenceId(id)), states).of(kind, id);
  }

  private Behavior<? extends EntityMessage<?>> of(EntityKind kind, String id) {
    return switch (kind) {
      case SWARM -> fromViewEntry(new ClusterDecider(), SwarmView::cluster);
      case NODE -> fromViewEntry(new NodeDecider(id), view -> view.nodes().get(new NodeId(id)));
      case SERVICE ->
          fromViewEntry(new ServiceDecider(id), view -> view.services().get(new ServiceId(id)));
      case SECRET ->
          fromViewEntry(
              new SecretDecider(id), view -> view.shared().secrets().get(new SecretId(id)));
      case CONFIG ->
          fromViewEntry(
              new ConfigDecider(id), view -> view.shared().configs().get(new ConfigId(id)));
      case NETWORK ->
          fromViewEntry(
              new NetworkDecider(id), view -> view.shared().networks().get(new NetworkId(id)));
      case VOLUME ->
          fromViewEntry(
              new VolumeDecider(id), view -> view.shared().volumes().all().get(new VolumeId(id)));
      case SUBSCRIPTION ->
          fromViewEntry(
              new SubscriptionDecider(id),
              view -> view.shared().subscriptions().get(new SubscriptionId(id)));
      case ACCESS -> // The access policy has a CA once access control is on.
          fromView(
              new PolicyDecider(),
              view -> Optional.of(view.policy()).filter(policy -> policy.ca() != null));
      case TASK -> EventSourcedEntity.create(persistenceId, new TaskDecider(id));
      case DEPLOYMENT -> EventSourcedEntity.create(persistenceId, new DeploymentDecider(id));
      // A move of local volumes between nodes.
      case MOVE -> EventSourcedEntity.create(persistenceId, new MoveDecider(id));
      // A request with an Idempotency-Key.
      case REQUEST -> EventSourcedEntity.create(persistenceId, new RequestDecider());
      case REFUSAL ->
          EventSourcedEntity.create(persistenceId, new SingleEventDecider<CommandRefused>());
      // Observations and decisions about local volumes.
      case DATA -> EventSourcedEntity.create(persistenceId, new SingleEventDecider<DataEvent>());
      case EXEC -> EventSourcedEntity.create(persistenceId, new ExecRecordDecider());
      case HISTORY -> EventSourcedEntity.create(persistenceId, new RetentionDecider());
      case TERM -> throw new IllegalArgumentException("entity kind: " + kind + " has no commands");
    };
  }

  private <C, E, S> Behavior<EntityMessage<C>> fromViewEntry(
      Decider<C, E, S> decider, Function<SwarmView, @Nullable Versioned<S>> entry) {
    return fromView(decider, view -> Optional.ofNullable(entry.apply(view)).map(Versioned::value));
  }

  private <C, E, S> Behavior<EntityMessage<C>> fromView(
      Decider<C, E, S> decider, Function<SwarmView, Optional<S>> state) {
    return states
        .of(persistenceId.id(), state)
        .map(known -> EventSourcedEntity.create(persistenceId, decider, known))
        .orElseGet(() -> EventSourcedEntity.create(persistenceId, decider));
  }
}
