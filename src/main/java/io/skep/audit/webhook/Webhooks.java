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
 * Sends events to the webhooks of all subscriptions while this node is the leader, on one virtual
 * thread each. Events are read from the log as they are sent, so a slow endpoint delays no other
 * and needs no buffer. The next leader continues from each stored cursor (log index). Thread-safe.
 */
public final class Webhooks {
  /** The dependencies of the senders; the decrypter is for the signing secrets. */
  public record Context(
      LiveView view,
      EventHistory history,
      Commands commands,
      Decrypter decrypter,
      InstantSource clock,
      IdSource ids) {
    Meta meta() {
      return new Meta(
          clock.instant(),
          Principal.system("webhooks"),
          Cause.command(ids.next(), "deliver events"));
    }
  }

  private final Context context;
  private final Consumer<Throwable> onFailure;
  private final ViewListener listener = this::onEvents;
  private final Map<SubscriptionId, WebhookSender> running = new HashMap<>();
  private boolean isLeader;

  /** Creates a stopped instance. A sender that fails calls {@code onFailure}, and restarts. */
  public Webhooks(Context context, Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
    this.context = context;
  }

  public synchronized void start() {
    isLeader = true;
    SwarmView view = context.view().addListener(listener);
    view.shared().subscriptions().keySet().forEach(id -> reconcile(id, view));
  }

  public synchronized void stop() {
    isLeader = false;
    context.view().removeListener(listener);
    running.values().forEach(WebhookSender::stop);
    running.clear();
  }

  /** Persists all subscribers' cursors before a shutdown; blocks up to the timeout. */
  public static void flushCursors(Context context, Duration timeout) {
    Meta meta = context.meta();
    CompletableFuture<?>[] all =
        context.view().current().shared().subscriptions().keySet().stream()
            // Index 0 acknowledges nothing new; "true" stores the batched acknowledgements at once.
            .map(id -> context.commands().subscription(id, new Acknowledge(0, true), meta))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(all)
        .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void onEvents(SwarmView view, List<LoggedEvent> events) {
    events.stream()
        .filter(Webhooks::changesSubscription)
        .map(event -> new SubscriptionId(event.id()))
        .distinct()
        .forEach(id -> reconcile(id, view));
  }

  private static boolean changesSubscription(LoggedEvent event) {
    Object body = event.recorded().event();
    return body instanceof SubscriptionEvent && !(body instanceof EventsAcknowledged);
  }

  /** Starts or stops a subscription's sender, or notifies it of a change. */
  private synchronized void reconcile(SubscriptionId id, SwarmView view) {
    Versioned<Subscription> entry = view.shared().subscriptions().get(id);
    WebhookSender sender = running.get(id);
    if (entry == null && sender != null) {
      running.remove(id);
      sender.stop();
    } else if (sender != null) {
      sender.notifyChanged();
    } else if (entry != null && entry.value().spec().webhook() != null && isLeader) {
      WebhookSender next = new WebhookSender(id, context, onFailure);
      running.put(id, next);
      next.start();
    }
  }
}
