package io.skep.entity.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.subscription.SubscriptionCommand.Acknowledge;
import io.skep.entity.subscription.SubscriptionCommand.CreateSubscription;
import io.skep.entity.subscription.SubscriptionCommand.FinishRedelivery;
import io.skep.entity.subscription.SubscriptionCommand.MarkUndelivered;
import io.skep.entity.subscription.SubscriptionCommand.Redeliver;
import io.skep.entity.subscription.SubscriptionCommand.RemoveSubscription;
import io.skep.entity.subscription.SubscriptionCommand.StopDelivery;
import io.skep.entity.subscription.SubscriptionSpec.Webhook;
import io.skep.model.Cause;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.Principal;
import io.skep.model.SealedBytes;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A subscription loses no event: each is acknowledged, undelivered, or still to come. */
final class SubscriptionDeciderTest {
  private static final Meta META =
      new Meta(
          Instant.parse("2026-12-01T10:00:00Z"),
          Principal.system("test"),
          Cause.command("r1", "test"));
  private static final SubscriptionSpec SPEC =
      new SubscriptionSpec(
          "ci",
          new EventSelection(null, null, null, false),
          new Webhook("http://localhost/", 3600));

  private final SubscriptionDecider decider = new SubscriptionDecider("s1");
  private @Nullable Subscription state;

  @Test
  void theCursorNeverMovesBack() {
    create();
    tell(new Acknowledge(20, false));
    assertThat(tell(new Acknowledge(15, false))).isEmpty();
    assertThat(tell(new MarkUndelivered(20, "late"))).isEmpty();
    assertThat(progress().cursor()).isEqualTo(20);
  }

  @Test
  void whatIsGivenUpIsKeptUntilItIsDelivered() {
    create();
    tell(new MarkUndelivered(11, "500"));
    tell(new MarkUndelivered(12, "500"));
    assertThat(progress().cursor()).isEqualTo(12);

    tell(new Redeliver());
    assertThat(progress().redelivering()).isTrue();
    assertThat(tell(new Redeliver())).isEmpty();
    tell(new FinishRedelivery(List.of(11L)));

    assertThat(progress().redelivering()).isFalse();
    assertThat(progress().undelivered()).containsExactly(new Undelivered(12, META.time(), "500"));
  }

  @Test
  void tooManyUndeliveredEventsStopTheDeliveryBeforeOneIsLost() {
    create();
    for (long index = 11; index <= 10 + Progress.MAX_UNDELIVERED; index++) {
      tell(new MarkUndelivered(index, "500"));
    }
    long last = progress().cursor();
    tell(new MarkUndelivered(last + 1, "503"));

    assertThat(progress().stopped())
        .isEqualTo("100 events could not be delivered; the last reason: 503");
    assertThat(progress().cursor()).isEqualTo(last);
    assertThat(progress().undelivered()).hasSize(Progress.MAX_UNDELIVERED);
  }

  @Test
  void aStoppedDeliveryGoesOnWhenAUserAsksForIt() {
    create();
    tell(new StopDelivery("410"));
    assertThat(tell(new StopDelivery("410 again"))).isEmpty();
    assertThat(progress().stopped()).isEqualTo("410");

    tell(new Redeliver());
    assertThat(progress()).isEqualTo(new Progress(10, null, List.of(), false));
  }

  @Test
  void onlyAWebhookCanBeSentToAgain() {
    tell(new CreateSubscription(new SubscriptionSpec("ci", SPEC.events(), null), 10, null));
    assertThat(decider.decide(state, new Redeliver()))
        .isEqualTo(Decision.refuse(new NoWebhook("ci")));
  }

  @Test
  void whatWasRemovedTakesNoMoreCommands() {
    create();
    tell(new RemoveSubscription());
    assertThat(tell(new RemoveSubscription())).isEmpty();
    assertThat(decider.decide(state, new Acknowledge(11, false)))
        .isEqualTo(Decision.refuse(new NotFound(EntityKind.SUBSCRIPTION, "s1")));
  }

  private void create() {
    tell(new CreateSubscription(SPEC, 10, new SealedBytes(new byte[] {1})));
  }

  private Progress progress() {
    assertThat(state).isNotNull();
    return state.progress();
  }

  private List<SubscriptionEvent> tell(SubscriptionCommand command) {
    Decision<SubscriptionEvent> decision = decider.decide(state, command);
    assertThat(decision).isInstanceOf(Decision.Accepted.class);
    List<SubscriptionEvent> events = ((Decision.Accepted<SubscriptionEvent>) decision).events();
    events.forEach(event -> state = decider.apply(state, event, META));
    return events;
  }
}
