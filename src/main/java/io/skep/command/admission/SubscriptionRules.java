package io.skep.command.admission;

import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionCommand.CreateSubscription;
import io.skep.model.EntityKind;
import io.skep.model.SubscriptionId;
import java.util.Map;

/** Checks that the names of subscriptions to the swarm's events are unique. */
public final class SubscriptionRules {
  private SubscriptionRules() {}

  public static AdmissionRule of(SubscriptionId id, SubscriptionCommand command) {
    if (!(command instanceof CreateSubscription create)) {
      return AdmissionRule.NONE;
    }
    String name = create.spec().name();
    return new AdmissionRule(
        Map.of(LockNames.name(EntityKind.SUBSCRIPTION, name), id.value()),
        view -> SecretConfigRules.checkNameFree(view, EntityKind.SUBSCRIPTION, id.value(), name));
  }
}
