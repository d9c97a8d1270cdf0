package io.skep.audit.webhook;

import io.skep.audit.history.CloudEvents;
import io.skep.audit.history.SubscribedEvents;
import io.skep.entity.CommandResult;
import io.skep.entity.subscription.Progress;
import io.skep.entity.subscription.Subscription;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionCommand.Acknowledge;
import io.skep.entity.subscription.SubscriptionCommand.FinishRedelivery;
import io.skep.entity.subscription.SubscriptionCommand.MarkUndelivered;
import io.skep.entity.subscription.SubscriptionCommand.StopDelivery;
import io.skep.entity.subscription.SubscriptionSpec.Webhook;
import io.skep.entity.subscription.Undelivered;
import io.skep.journal.JournalUnavailableException;
import io.skep.model.EntityKind;
import io.skep.model.SealedBytes;
import io.skep.model.SubscriptionId;
import io.skep.state.LoggedEvent;
import io.skep.state.Versioned;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the events of one subscription to its webhook, in order. An event that is not accepted is
 * retried until the subscription's retry period is over; only then is the next one sent.
 */
final class WebhookSender implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(WebhookSender.class);
  private static final int BATCH_SIZE = 64;

  /** The stored cursor also advances after this many events that the filter skipped. */
  private static final int MAX_SKIPPED_EVENTS = 1_000;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(10);

  private record Target(Endpoint endpoint, SubscribedEvents filter, Duration retryPeriod) {}

  private final SubscriptionId id;
  private final Webhooks.Context context;
  private final Consumer<Throwable> onFailure;

  /** Has a permit when the subscription has changed. */
  private final Semaphore changeSignal = new Semaphore(0);

  private final Thread thread;

  /** The log index of the last event that was sent or filtered out. */
  private long position;

  private long acknowledged; // the log index last stored as the subscription's cursor

  WebhookSender(SubscriptionId id, Webhooks.Context context, Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
    this.id = id;
    this.context = context;
    this.thread = Thread.ofVirtual().name("webhook-" + id).unstarted(this);
  }

  void start() {
    thread.start();
  }

  void notifyChanged() {
    if (changeSignal.availablePermits() == 0) {
      changeSignal.release();
    }
  }

  void stop() {
    thread.interrupt();
  }

  @Override
  public void run() {
    try {
      for (int failures = 1; !sendAll(); failures++) {
        Thread.sleep(Math.min(MAX_RESTART_DELAY.toMillis(), failures * RETRY_DELAY.toMillis()));
      }
    } catch (InterruptedException | CancellationException cancelled) {
      LOG.debug("events are no longer sent for subscription {}", id);
    }
  }

  /** Sends until the subscription is removed; returns false after a failure. */
  private boolean sendAll() throws InterruptedException {
    try {
      Optional<Target> target = subscription().flatMap(this::target);
      while (target.isPresent()) {
        changeSignal.drainPermits();
        Optional<Subscription> current = subscription();
        if (current.isEmpty()) {
          break;
        }
        advance(target.get(), current.get().progress());
      }
      return true;
    } catch (CancellationException cancelled) {
      throw cancelled;
    } catch (ExecutionException | RuntimeException failure) {
      LOG.error("the delivery for subscription {} has failed, and starts again", id, failure);
      onFailure.accept(failure);
      return false;
    }
  }

  private Optional<Subscription> subscription() {
    return Optional.ofNullable(context.view().current().shared().subscriptions().get(id))
        .map(Versioned::value);
  }

  /** Empty without a webhook, or if removing the subscription has destroyed its secret's key. */
  private Optional<Target> target(Subscription subscription) {
    Webhook webhook = subscription.spec().webhook();
    SealedBytes secret = subscription.secret();
    if (webhook == null || secret == null) {
      return Optional.empty();
    }
    return context
        .decrypter()
        .decryptPayload(EntityKind.SUBSCRIPTION.persistenceId(id.value()), secret)
        .map(text -> SigningKey.parse(new String(text, StandardCharsets.US_ASCII)))
        .map(key -> new Endpoint(URI.create(webhook.url()), key, context.clock()))
        .map(
            endpoint ->
                new Target(
                    endpoint,
                    new SubscribedEvents(subscription.spec().events(), context.history()),
                    Duration.ofSeconds(webhook.retrySeconds())));
  }

  private void advance(Target target, Progress progress)
      throws InterruptedException, ExecutionException {
    position = Math.max(position, progress.cursor());
    acknowledged = Math.max(acknowledged, progress.cursor());
    try {
      if (progress.stopped() != null) {
        changeSignal.acquire(); // delivery is stopped; wait until the subscription changes
      } else if (progress.redelivering()) {
        redeliver(target.endpoint(), progress.undelivered());
      } else {
        await(context.view().whenReached(position + 1));
        sendNext(target);
      }
    } catch (JournalUnavailableException e) {
      LOG.warn("subscription {}: {}; trying again", id, e.getMessage());
      Thread.sleep(RETRY_DELAY);
    }
  }

  private void sendNext(Target target) throws InterruptedException, ExecutionException {
    for (LoggedEvent event : context.history().eventsAfter(position, BATCH_SIZE)) {
      if (target.filter().test(event) && !deliver(target, event)) {
        return;
      }
      position = event.index();
    }
    if (position - acknowledged > MAX_SKIPPED_EVENTS) {
      acknowledge(position);
    }
  }

  /** Sends an event with retries; returns false if the subscription must be read again. */
  private boolean deliver(Target target, LoggedEvent event)
      throws InterruptedException, ExecutionException {
    long startNanos = System.nanoTime();
    for (int failures = 0; ; failures++) {
      Attempt attempt = send(target.endpoint(), event);
      if (attempt.isDelivered()) {
        acknowledge(event.index());
        return true;
      }
      if (attempt.isHttpGone()) {
        submit(new StopDelivery(attempt.reason()));
        return false;
      }
      Duration left = target.retryPeriod().minusNanos(System.nanoTime() - startNanos);
      if (!left.isPositive()) {
        submit(new MarkUndelivered(event.index(), attempt.reason()));
        return false;
      }
      Duration pause = attempt.retryDelay(failures, left, ThreadLocalRandom.current().nextDouble());
      LOG.debug("event {} for {}: {}, again in {}", event.index(), id, attempt.reason(), pause);
      if (changeSignal.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
    }
  }

  /** Sends each event whose retry period ran out once more; stops at the first failure. */
  private void redeliver(Endpoint endpoint, List<Undelivered> undelivered)
      throws InterruptedException, ExecutionException {
    List<Long> delivered = new ArrayList<>();
    for (Undelivered each : undelivered) {
      Optional<LoggedEvent> event = context.history().get(each.index());
      if (event.isPresent() && !send(endpoint, event.get()).isDelivered()) {
        break;
      }
      delivered.add(each.index());
    }
    submit(new FinishRedelivery(delivered));
  }

  private Attempt send(Endpoint endpoint, LoggedEvent event) throws InterruptedException {
    // await() ignores an interrupt if the event exists already, so check here.
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    CloudEvents envelope = CloudEvents.of(context.view().current());
    byte[] body = envelope.wrap(event).toString().getBytes(StandardCharsets.UTF_8);
    return endpoint.send(id + "-" + envelope.uniqueId(event.index()), body);
  }

  private void acknowledge(long index) throws InterruptedException, ExecutionException {
    acknowledged = index;
    submit(new Acknowledge(index, false)); // false: may be stored later, in a batch
  }

  private void submit(SubscriptionCommand command) throws InterruptedException, ExecutionException {
    CommandResult result = await(context.commands().subscription(id, command, context.meta()));
    if (result instanceof CommandResult.Unavailable) {
      Thread.sleep(RETRY_DELAY);
    }
  }

  private static <T> T await(CompletionStage<T> stage)
      throws InterruptedException, ExecutionException {
    return stage.toCompletableFuture().get();
  }
}
