package io.skep.leader;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.Meta;
import io.skep.model.image.PinnedImage;
import io.skep.orchestrator.Effort;
import io.skep.orchestrator.image.ImageDeliveries;
import io.skep.orchestrator.image.ImageNeed;
import io.skep.protocol.AgentQuestion;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Meets each {@link ImageNeed} during one term. A need has a thread for as long as it lasts. Second
 * copies are looked after one by one, as nobody waits for them. Thread-safe.
 */
final class ImageSender implements ViewListener {
  private static final Logger LOG = LoggerFactory.getLogger(ImageSender.class);

  /** Somebody may have removed a second copy, of which no event tells. */
  private static final Duration RECOUNT = Duration.ofMinutes(10);

  /** Lets changes gather, and nodes find a new leader. */
  private static final Duration SETTLING = Duration.ofSeconds(10);

  private static final Duration LONGEST_FORECAST = Duration.ofSeconds(10);

  private final ImageSending sending;
  private final Term term;
  private final Consumer<Throwable> failed;
  private final Set<ImageNeed> served = ConcurrentHashMap.newKeySet();
  private final Semaphore recountDue = new Semaphore(1);
  private volatile boolean ended;

  private ImageSender(ImageSending sending, Consumer<Throwable> failed) {
    this.sending = sending;
    this.term = sending.term();
    this.failed = failed;
  }

  /** Starts with the needs that there are, and returns what ends the work. */
  static Runnable lead(ImageSending sending, Consumer<Throwable> failed) {
    ImageSender sender = new ImageSender(sending, failed);
    ImageNeed.all(sender.term.view().listen(sender)).forEach(sender::take);
    sender.start(sender::keepCopies);
    return () -> {
      sender.ended = true;
      sender.recountDue.release();
      sender.term.view().unlisten(sender);
    };
  }

  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      ImageNeed.after(view, event).forEach(this::take);
      boolean mayLackCopy =
          switch (event.recorded().event()) {
            case NodeEvent.NodeStatusChanged _, NodeEvent.NodeRemoved _ -> true;
            case ServiceEvent.ServiceCreated it -> PinnedImage.of(it.spec().image()).isPresent();
            default -> false;
          };
      if (mayLackCopy && recountDue.availablePermits() == 0) {
        recountDue.release();
      }
    }
  }

  private void start(Runnable work) {
    Thread.ofVirtual()
        .name("images")
        .uncaughtExceptionHandler((_, why) -> failed.accept(why))
        .start(work);
  }

  private void take(ImageNeed need) {
    if (!ended && served.add(need)) {
      start(
          () -> {
            while (lasts(need)) {
              meet(need);
              if (lasts(need)) {
                LockSupport.parkNanos(ImageSending.PAUSE.toNanos() / 4);
              }
            }
            served.remove(need);
            if (lasts(need)) {
              take(need); // It has come up again just now.
            }
          });
    }
  }

  private boolean lasts(ImageNeed need) {
    return !ended && need.cause(term.view().current()).isPresent();
  }

  private void meet(ImageNeed need) {
    SwarmView view = term.view().current();
    long began = System.nanoTime();
    Effort effort =
        new Effort(term.limits(), () -> System.nanoTime() - began < LONGEST_FORECAST.toNanos());
    need.cause(view)
        .ifPresent(
            cause ->
                sending
                    .run(
                        need.image(),
                        ImageDeliveries.of(need, view, term.clock().instant(), effort),
                        cause,
                        () -> lasts(need))
                    .ifPresent(error -> conclude(need, error, sending.meta(cause))));
  }

  /** A need whose end was not recorded lasts, and is met again. */
  private void conclude(ImageNeed need, String error, Meta meta) {
    switch (need) {
      case ImageNeed.OfDeployment it ->
          await(term.timed().deployment(it.id(), it.ended(error), meta));
      case ImageNeed.OfUpdate it ->
          it.in(term.view().current())
              .map(
                  wait ->
                      error.isEmpty()
                          ? wait.over()
                          : wait.failed(error, meta.time(), term.limits()))
              .ifPresent(order -> await(term.timed().service(order.id(), order.command(), meta)));
      case ImageNeed.OfTasks it -> {
        var _ = sending.ask(it.node(), new AgentQuestion.KeepImage(it.image(), error), SETTLING);
      }
      case ImageNeed.OfRelease _ -> {
        if (!error.isEmpty()) {
          LOG.debug("no second copy is made: {}", error);
        }
      }
    }
  }

  private static void await(CompletionStage<?> command) {
    var _ = command.toCompletableFuture().join();
  }

  private void keepCopies() {
    try {
      while (!ended) {
        var _ = recountDue.tryAcquire(RECOUNT.toMillis(), TimeUnit.MILLISECONDS);
        Thread.sleep(ended ? Duration.ZERO : SETTLING);
        recountDue.drainPermits();
        SwarmView view = term.view().current();
        Set<PinnedImage> seen = new HashSet<>();
        view.services().keySet().stream()
            .flatMap(id -> ImageNeed.releases(view, id))
            .filter(need -> seen.add(need.image()))
            .forEach(this::meet);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
