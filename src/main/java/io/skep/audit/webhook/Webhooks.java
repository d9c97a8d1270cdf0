package io.skep.audit.webhook;

import io.skep.audit.history.EventHistory;
import io.skep.command.Commands;
import io.skep.entity.subscription.Subscription;
import io.skep.entity.subscription.SubscriptionCommand.Acknowledge;
import io.skep.entity.subscription.SubscriptionEvent;
import io.skep.entity.subscription.SubscriptionEvent.EventsAcknowledged;
import io.skep.model.Cause;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.SubscriptionId;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends events to the webhooks of all subscriptions while this node is the leader, on a virtual
 * thread for each. Events are read from the log as they are sent, so a slow endpoint delays nobody
 * else and needs no memory. The next leader goes on from the cursors in the log. Thread-safe.
 */
public final class Webhooks {
  /**
   * What the deliveries need.
   *
   * @param opener decrypts the secrets that sign
   */
  public record Context(
      LiveView view,
      EventHistory history,
      Commands commands,
      Decrypter opener,
      InstantSource clock,
      IdSource ids) {
    /** Returns the metadata of the next command. */
    Meta meta() {
      return new Meta(
          clock.instant(),
          Principal.system("webhooks"),
          Cause.command(ids.next(), "deliver events"));
    }
  }

  private final Context context;
  private final Consumer<Throwable> failed;
  private final ViewListener listener = this::changed;
  private final Map<SubscriptionId, Delivery> running = new HashMap<>();
  private boolean leads;

  /**
   * Creates it; nothing is sent before {@link #lead}.
   *
   * @param failed gets each failure of a delivery, which then starts again
   */
  public Webhooks(Context context, Consumer<Throwable> failed) {
    this.failed = failed;
    this.context = context;
  }

  /** Starts to send, as this node has become the leader. */
  public synchronized void lead() {
    leads = true;
    SwarmView view = context.view().listen(listener);
    view.shared().subscriptions().keySet().forEach(id -> align(id, view));
  }

  /** Stops sending, as this node is no longer the leader. */
  public synchronized void follow() {
    leads = false;
    context.view().unlisten(listener);
    running.values().forEach(Delivery::end);
    running.clear();
  }

  /**
   * Stores what all subscribers have acknowledged, as this manager is about to stop; waits until
   * that is done, but not longer than the limit.
   */
  public static void store(Context context, Duration limit) {
    Meta meta = context.meta();
    CompletableFuture<?>[] all =
        context.view().current().shared().subscriptions().keySet().stream()
            .map(id -> context.commands().subscription(id, new Acknowledge(0, true), meta))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(all)
        .completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void changed(SwarmView view, List<LoggedEvent> events) {
    events.stream()
        .filter(Webhooks::isConcerned)
        .map(event -> new SubscriptionId(event.id()))
        .distinct()
        .forEach(id -> align(id, view));
  }

  private static boolean isConcerned(LoggedEvent event) {
    Object body = event.recorded().event();
    return body instanceof SubscriptionEvent && !(body instanceof EventsAcknowledged);
  }

  /** Starts or ends a delivery, or tells it that its subscription has changed. */
  private synchronized void align(SubscriptionId id, SwarmView view) {
    Versioned<Subscription> entry = view.shared().subscriptions().get(id);
    Delivery delivery = running.get(id);
    if (entry == null && delivery != null) {
      running.remove(id);
      delivery.end();
    } else if (delivery != null) {
      delivery.wake();
    } else if (entry != null && entry.value().spec().webhook() != null && leads) {
      Delivery next = new Delivery(id, context, failed);
      running.put(id, next);
      next.start();
    }
  }
}
