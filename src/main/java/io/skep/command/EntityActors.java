package io.skep.command;

import io.skep.entity.Decider;
import io.skep.entity.EntityMessage;
import io.skep.entity.EventSourcedEntity;
import io.skep.entity.KnownState;
import io.skep.entity.SingleEventDecider;
import io.skep.entity.access.EntryDecider;
import io.skep.entity.access.PolicyDecider;
import io.skep.entity.cluster.ClusterDecider;
import io.skep.entity.config.ConfigDecider;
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
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.SubscriptionId;
import io.skep.model.VolumeId;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.PersistenceId;

/** The persistent actor of each kind of entity. */
final class EntityActors {
  private EntityActors() {}

  /**
   * The actor of an entity. Those that get events all their life start from the view. A network
   * cannot, as the view also applies the removal of nodes to it.
   *
   * @throws IllegalArgumentException for {@link EntityKind#TERM}, which takes no commands
   */
  static Behavior<? extends EntityMessage<?>> behavior(
      EntityKind kind, String id, ViewStates states) {
    PersistenceId pid = PersistenceId.ofUniqueId(kind.persistenceId(id));
    return switch (kind) {
      case SWARM ->
          resumed(
              pid, new ClusterDecider(), states.of(view -> Optional.ofNullable(view.cluster())));
      case NODE -> resumed(pid, new NodeDecider(id), states.of(view -> view.node(new NodeId(id))));
      case SERVICE ->
          resumed(pid, new ServiceDecider(id), states.of(view -> view.service(new ServiceId(id))));
      case TASK -> EventSourcedEntity.create(pid, new TaskDecider(id));
      case SECRET -> EventSourcedEntity.create(pid, new SecretDecider(id));
      case CONFIG -> EventSourcedEntity.create(pid, new ConfigDecider(id));
      case NETWORK -> EventSourcedEntity.create(pid, new NetworkDecider(id));
      case VOLUME ->
          resumed(
              pid,
              new VolumeDecider(id),
              states.of(
                  view ->
                      Optional.ofNullable(view.shared().volumes().all().get(new VolumeId(id)))));
      case SUBSCRIPTION ->
          resumed(
              pid,
              new SubscriptionDecider(id),
              states.of(
                  view ->
                      Optional.ofNullable(
                          view.shared().subscriptions().get(new SubscriptionId(id)))));
      case DEPLOYMENT -> EventSourcedEntity.create(pid, new DeploymentDecider(id));
      case MOVE -> EventSourcedEntity.create(pid, new MoveDecider(id));
      case REQUEST -> EventSourcedEntity.create(pid, new RequestDecider());
      case REFUSAL -> EventSourcedEntity.create(pid, new SingleEventDecider<CommandRefused>());
      case ACCESS -> EventSourcedEntity.create(pid, new PolicyDecider());
      case EXEC -> EventSourcedEntity.create(pid, new EntryDecider());
      case HISTORY -> EventSourcedEntity.create(pid, new RetentionDecider());
      case TERM -> throw new IllegalArgumentException("entity kind: " + kind + " has no commands");
    };
  }

  private static <C, E, S> Behavior<EntityMessage<C>> resumed(
      PersistenceId id, Decider<C, E, S> decider, Optional<KnownState<S>> state) {
    return state
        .map(known -> EventSourcedEntity.create(id, decider, known))
        .orElseGet(() -> EventSourcedEntity.create(id, decider));
  }
}
