package io.skep.command;

import static io.skep.testbed.Wait.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.limit.Limits;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.testdata.Life;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.testkit.JournalOperation;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.ProcessingPolicy;
import org.apache.pekko.persistence.testkit.ProcessingResult;
import org.apache.pekko.persistence.testkit.ProcessingSuccess;
import org.apache.pekko.persistence.testkit.ReadEvents;
import org.apache.pekko.persistence.testkit.StorageFailure;
import org.apache.pekko.persistence.testkit.WriteEvents;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.jspecify.annotations.Nullable;

/** Entities with a journal in memory, whose events reach the view when the test allows it. */
final class Stage implements AutoCloseable {
  private static final Config CONFIG =
      ConfigFactory.parseString("pekko.actor.provider = local")
          .withFallback(PersistenceTestKitPlugin.getInstance().config());

  private final ActorTestKit kit = ActorTestKit.create(CONFIG);
  private final LiveView view = new LiveView();
  private final List<LoggedEvent> log = new ArrayList<>();
  private final PendingResults open = new PendingResults();
  private final Semaphore startsFromView = new Semaphore(0);
  private final Duration idle;
  private ActorRef<EntityRouter.Message> router;
  private final int maximumWaiting;
  private final CreationFastPath first =
      new CreationFastPath((id, events, hasNoActor) -> Optional.empty());
  private final AtomicReference<@Nullable Exception> nextFailure = new AtomicReference<>();
  private final AtomicLong replayed = new AtomicLong();
  private int fed;
  private boolean held;
  private volatile long committed;
  private volatile @Nullable String failure;
  private volatile @Nullable String trouble;
  private volatile @Nullable CountDownLatch gate;

  Stage(Duration idle, int maximumWaiting) {
    this.maximumWaiting = maximumWaiting;
    PersistenceTestKit.create(kit.system()).withPolicy(new Tap());
    this.idle = idle;
    router = router();
  }

  private ActorRef<EntityRouter.Message> router() {
    LongSupplier asked =
        () -> {
          startsFromView.release();
          return committed;
        };
    return kit.spawn(
        EntityRouter.create(
            idle, maximumWaiting, open, new InitialEntityStates(view, asked, _ -> false), first));
  }

  /** Gives commands that are created from now on a router without entities, as of a new leader. */
  void startAnotherRouter() {
    router = router();
  }

  /** Waits until an entity has asked the view for its state. */
  void awaitStartFromView() {
    await().until(startsFromView::tryAcquire);
  }

  /** Intercepts all writes to the journal, to record, delay or fail them. */
  private final class Tap implements ProcessingPolicy<JournalOperation> {
    @Override
    public ProcessingResult tryProcess(String persistenceId, JournalOperation operation) {
      if (operation instanceof ReadEvents reads) {
        replayed.addAndGet(reads.getBatch().size());
      }
      if (!(operation instanceof WriteEvents writes)) {
        return ProcessingSuccess.getInstance();
      }
      awaitGate();
      Exception once = nextFailure.getAndSet(null);
      if (once != null) {
        return StorageFailure.create(once);
      }
      String why = failure;
      if (why != null) {
        return StorageFailure.create(new IOException(why));
      }
      writes.getBatch().forEach(event -> append(persistenceId, event));
      return ProcessingSuccess.getInstance();
    }
  }

  private void awaitGate() {
    CountDownLatch closed = gate;
    if (closed != null) {
      try {
        closed.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private synchronized void append(String persistenceId, Object event) {
    log.add(new LoggedEvent(log.size() + 1, persistenceId, (Recorded<?>) event));
    committed = log.size();
    feed();
  }

  private void feed() {
    if (!held && fed < log.size()) {
      view.feed(List.copyOf(log.subList(fed, log.size())));
      fed = log.size();
    }
  }

  EntityCommands commands(Duration timeout) {
    return EntityCommands.withoutTimeout(
            router,
            first,
            open,
            new CommandContext(
                view,
                () -> committed,
                () -> Optional.ofNullable(trouble),
                Limits.DEFAULT,
                UnaryOperator.identity()),
            managers -> true,
            maximumWaiting)
        .withTimeout(timeout);
  }

  LiveView view() {
    return view;
  }

  synchronized List<LoggedEvent> log() {
    return List.copyOf(log);
  }

  /** Returns how many events the entities have read from the journal. */
  long replayed() {
    return replayed.get();
  }

  /** Stops updating the view. */
  synchronized void holdView() {
    held = true;
  }

  synchronized void releaseView() {
    held = false;
    feed();
  }

  /** Stores an event late, after its entity was told that the write has failed. */
  void writeLate(String persistenceId, Object event) {
    append(persistenceId, new Recorded<>(meta(), event));
  }

  /** Makes writes fail for this reason; null ends that. */
  void failWrites(@Nullable String why) {
    failure = why;
  }

  /** Makes one write fail. */
  void failNextWrite(Exception why) {
    nextFailure.set(why);
  }

  /** Makes the journal report that it accepts no writes, for this reason; null ends that. */
  void refuseWrites(@Nullable String why) {
    trouble = why;
  }

  /** Delays writes until the latch opens. */
  void keepWritesBehind(CountDownLatch latch) {
    gate = latch;
  }

  void stopRouter() {
    kit.stop(router);
  }

  static Meta meta() {
    return new Meta(Life.START, Principal.system("test"), Cause.command("r1", "test"));
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }
}
