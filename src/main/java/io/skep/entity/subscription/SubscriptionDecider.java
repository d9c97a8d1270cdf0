package io.skep.entity.subscription;

import static io.skep.model.Decision.acceptIf;

import io.skep.entity.Decider;
import io.skep.entity.subscription.SubscriptionCommand.Acknowledge;
import io.skep.entity.subscription.SubscriptionCommand.CreateSubscription;
import io.skep.entity.subscription.SubscriptionCommand.FinishRedelivery;
import io.skep.entity.subscription.SubscriptionCommand.MarkUndelivered;
import io.skep.entity.subscription.SubscriptionCommand.Redeliver;
import io.skep.entity.subscription.SubscriptionCommand.RemoveSubscription;
import io.skep.entity.subscription.SubscriptionCommand.StopDelivery;
import io.skep.entity.subscription.SubscriptionEvent.DeliveryFailed;
import io.skep.entity.subscription.SubscriptionEvent.DeliveryStopped;
import io.skep.entity.subscription.SubscriptionEvent.EventsAcknowledged;
import io.skep.entity.subscription.SubscriptionEvent.RedeliveryFinished;
import io.skep.entity.subscription.SubscriptionEvent.RedeliveryStarted;
import io.skep.entity.subscription.SubscriptionEvent.SubscriptionCreated;
import io.skep.entity.subscription.SubscriptionEvent.SubscriptionRemoved;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NameTaken;
import io.skep.model.ObjectRejection.NotFound;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns an event subscription's commands into events. Its cursor, the log index up to which events
 * were delivered or listed as undelivered, never decreases. It starts at the index {@code after}.
 * {@code stopped} is why delivery to the webhook has stopped, or null.
 */
public record SubscriptionDecider(String id)
    implements Decider<SubscriptionCommand, SubscriptionEvent, Subscription> {
  @Override
  public Decision<SubscriptionEvent> decide(
      @Nullable Subscription state, SubscriptionCommand command) {
    if (state == null && command instanceof CreateSubscription create) {
      return Decision.accept(
          new SubscriptionCreated(create.spec(), create.after(), create.secret()));
    }
    if (state == null || state.removed()) {
      return state != null && command instanceof RemoveSubscription
          ? Decision.noChange()
          : Decision.refuse(new NotFound(EntityKind.SUBSCRIPTION, id));
    }
    Progress progress = state.progress();
    return switch (command) {
      case CreateSubscription again ->
          again.spec().equals(state.spec())
              ? Decision.noChange()
              : Decision.refuse(new NameTaken(EntityKind.SUBSCRIPTION, state.name()));
      case Acknowledge received ->
          acceptIf(received.index() > progress.cursor(), new EventsAcknowledged(received.index()));
      case MarkUndelivered failed ->
          acceptIf(failed.index() > progress.cursor(), failureEvent(progress, failed));
      case StopDelivery stop ->
          acceptIf(progress.stopped() == null, new DeliveryStopped(stop.reason()));
      case Redeliver again ->
          state.spec().webhook() == null
              ? Decision.refuse(new NoWebhook(state.name()))
              : acceptIf(
                  progress.stopped() != null
                      || !(progress.undelivered().isEmpty() || progress.redelivering()),
                  new RedeliveryStarted());
      case FinishRedelivery done ->
          acceptIf(progress.redelivering(), new RedeliveryFinished(done.delivered()));
      case RemoveSubscription remove -> Decision.accept(new SubscriptionRemoved());
    };
  }

  private static SubscriptionEvent failureEvent(Progress progress, MarkUndelivered failed) {
    int count = progress.undelivered().size();
    return count < Progress.MAX_UNDELIVERED
        ? new DeliveryFailed(failed.index(), failed.reason())
        : new DeliveryStopped(
            count + " events could not be delivered; the last reason: " + failed.reason());
  }

  @Override
  public Subscription apply(@Nullable Subscription state, SubscriptionEvent event, Meta meta) {
    if (event instanceof SubscriptionCreated created) {
      Progress initial = new Progress(created.after(), null, List.of(), false);
      return new Subscription(created.spec(), created.secret(), initial, meta.time(), false);
    }
    if (state == null) {
      throw new IllegalStateException("subscription " + id + ": does not start with its creation");
    }
    return event instanceof SubscriptionRemoved
        ? new Subscription(state.spec(), state.secret(), state.progress(), state.createdAt(), true)
        : state.withProgress(nextProgress(state.progress(), event, meta));
  }

  private static Progress nextProgress(Progress before, SubscriptionEvent event, Meta meta) {
    long cursor = before.cursor();
    String stopped = before.stopped();
    List<Undelivered> undelivered = before.undelivered();
    return switch (event) {
      case SubscriptionCreated created -> before;
      case EventsAcknowledged received ->
          new Progress(received.index(), stopped, undelivered, before.redelivering());
      case DeliveryFailed failed -> {
        Undelivered last = new Undelivered(failed.index(), meta.time(), failed.reason());
        List<Undelivered> all = Stream.concat(undelivered.stream(), Stream.of(last)).toList();
        yield new Progress(failed.index(), stopped, all, before.redelivering());
      }
      case DeliveryStopped stop -> new Progress(cursor, stop.reason(), undelivered, false);
      case RedeliveryStarted started ->
          new Progress(cursor, null, undelivered, !undelivered.isEmpty());
      case RedeliveryFinished done -> {
        List<Undelivered> remaining =
            undelivered.stream().filter(each -> !done.delivered().contains(each.index())).toList();
        yield new Progress(cursor, stopped, remaining, false);
      }
      case SubscriptionRemoved removed -> before;
    };
  }
}
