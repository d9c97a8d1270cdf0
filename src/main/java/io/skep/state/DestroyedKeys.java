package io.skep.state;

import io.skep.entity.config.ConfigEvent;
import io.skep.entity.deployment.DeploymentEvent.DeploymentEnded;
import io.skep.entity.secret.SecretEvent;
import io.skep.entity.subscription.SubscriptionEvent;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;

/** Determines which events destroy the keys of secrets, configs and webhook subscriptions. */
public final class DestroyedKeys {
  private static final Set<EntityKind> KINDS =
      EnumSet.of(
          EntityKind.SECRET, EntityKind.CONFIG, EntityKind.SUBSCRIPTION, EntityKind.DEPLOYMENT);

  private DestroyedKeys() {}

  public static boolean canDestroyKey(String persistenceId) {
    return KINDS.contains(EntityKind.of(persistenceId));
  }

  /**
   * Returns the persistence IDs of the objects whose keys must be gone after an event. Emptied
   * (payload removed) and archived events count too, because a manager may have been down when an
   * object was removed, and history retention may have emptied or archived the removal since.
   */
  public static Stream<String> removedObjects(LoggedEvent logged) {
    Stream<String> eventEntity = Stream.of(logged.persistenceId());
    return switch (logged.recorded().event()) {
      case SecretEvent.SecretRemoved _,
          ConfigEvent.ConfigRemoved _,
          SubscriptionEvent.SubscriptionRemoved _ ->
          eventEntity;
      case EmptiedEvent _
          when logged.kind() == EntityKind.SECRET || logged.kind() == EntityKind.CONFIG ->
          eventEntity;
      // "Discarded": secrets and configs that the deployment was to create, but that do not exist.
      case DeploymentEnded ended -> ended.discarded().stream();
      default -> logged.archivedState().stream().flatMap(state -> state.destroyedKeys().stream());
    };
  }
}
