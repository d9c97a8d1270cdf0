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

/** Says which events destroy the keys of secrets, configs and webhooks. */
public final class DestroyedKeys {
  private static final Set<EntityKind> KINDS =
      EnumSet.of(
          EntityKind.SECRET, EntityKind.CONFIG, EntityKind.SUBSCRIPTION, EntityKind.DEPLOYMENT);

  private DestroyedKeys() {}

  /** Whether an event of this entity can destroy a key. */
  public static boolean concerns(String persistenceId) {
    return KINDS.contains(EntityKind.of(persistenceId));
  }

  /**
   * Returns the persistence ids of the objects whose keys must be gone after an event. A manager
   * may have been down when one was removed, and the retention may have emptied or archived that
   * event since.
   */
  public static Stream<String> after(LoggedEvent logged) {
    Stream<String> own = Stream.of(logged.persistenceId());
    return switch (logged.recorded().event()) {
      case SecretEvent.SecretRemoved _,
          ConfigEvent.ConfigRemoved _,
          SubscriptionEvent.SubscriptionRemoved _ ->
          own;
      case EmptiedEvent _
          when logged.kind() == EntityKind.SECRET || logged.kind() == EntityKind.CONFIG ->
          own;
      case DeploymentEnded ended -> ended.discarded().stream();
      default -> logged.archivedState().stream().flatMap(state -> state.destroyedKeys().stream());
    };
  }
}
