package io.skep.api.event;

import io.skep.api.event.SwarmFollower.QueuedEvent;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiRequest;
import io.skep.audit.history.EventVisibility;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Reads the swarm's events for {@code docker events} from its event log. They reach back as far as
 * the log does, whereas Docker Swarm keeps only the last 256.
 *
 * <p>The stream of a client that falls too far behind fails.
 */
public final class LoggedSwarmEvents implements SwarmEvents {
  static final int QUEUE_CAPACITY = 8192;

  private final SwarmLifecycle lifecycle;

  public LoggedSwarmEvents(SwarmLifecycle lifecycle) {
    this.lifecycle = lifecycle;
  }

  @Override
  public CompletionStage<Void> catchUp() {
    return ManagerGate.upToDate(lifecycle); // until all acknowledged changes are visible here
  }

  @Override
  public EventVisibility visibility(ApiRequest request) {
    return lifecycle
        .activeSwarm()
        .map(swarm -> ClientVisibility.of(request, swarm))
        .orElseGet(() -> SwarmEvents.super.visibility(request));
  }

  @Override
  public Source<SwarmEvent, NotUsed> pastEvents(Instant since, Instant until) {
    return lifecycle
        .activeSwarm()
        .map(swarm -> history(swarm, since, Long.MAX_VALUE))
        .orElseGet(Source::empty)
        .filter(event -> !event.time().isAfter(until));
  }

  /** The stream includes events of swarms that the daemon joins later. */
  @Override
  public Source<SwarmEvent, NotUsed> follow(Optional<Instant> since) {
    return Source.fromMaterializer((materializer, attributes) -> live(since))
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  /**
   * Keeps the queue inside the stream instead of connecting it through a publisher, which Pekko
   * cancels if it is not subscribed to in time, as happens on an overloaded host.
   */
  private Source<SwarmEvent, NotUsed> live(Optional<Instant> since) {
    CompletableFuture<Optional<SwarmFollower.Start>> started = new CompletableFuture<>();
    Source<SwarmEvent, NotUsed> newEvents =
        Source.<QueuedEvent>queue(QUEUE_CAPACITY)
            .watchTermination((queue, done) -> follow(queue, done, started))
            .mapConcat(queued -> queued.event().stream().toList());
    return since
        .map(
            from ->
                Source.completionStageSource(started.thenApply(start -> eventsBefore(start, from)))
                    .mapMaterializedValue(ignored -> NotUsed.getInstance())
                    .concat(newEvents))
        .orElse(newEvents);
  }

  private NotUsed follow(
      BoundedSourceQueue<QueuedEvent> queue,
      CompletionStage<Done> done,
      CompletableFuture<Optional<SwarmFollower.Start>> started) {
    SwarmFollower follower = new SwarmFollower(lifecycle, queue);
    done.whenComplete((finished, failure) -> follower.stop());
    started.complete(follower.start()); // the log index after which events are queued
    return NotUsed.getInstance();
  }

  private static Source<SwarmEvent, NotUsed> eventsBefore(
      Optional<SwarmFollower.Start> start, Instant since) {
    return start
        .map(position -> history(position.swarm(), since, position.index()))
        .orElseGet(Source::empty);
  }

  /** Filters in the stream, not the iterator, so that it can be cancelled between events. */
  private static Source<SwarmEvent, NotUsed> history(
      ActiveSwarm swarm, Instant since, long lastIndex) {
    return Source.fromIterator(() -> events(swarm, since, lastIndex))
        .mapConcat(event -> event.stream().toList())
        .filter(event -> !event.time().isBefore(since))
        .withAttributes(ActorAttributes.dispatcher("pekko.actor.default-blocking-io-dispatcher"));
  }

  /** Replays the log from a state snapshot. A logged event with no API event yields empty. */
  private static Iterator<Optional<SwarmEvent>> events(
      ActiveSwarm swarm, Instant since, long lastIndex) {
    SwarmView start =
        swarm
            .view()
            .snapshotBefore(
                lastIndex, since.isAfter(Instant.EPOCH) ? since.minusNanos(1) : Instant.EPOCH);
    return readLog(swarm, start.index(), lastIndex)
        .map(new ApiEventConverter(start)::next)
        .iterator();
  }

  static Stream<LoggedEvent> readLog(ActiveSwarm swarm, long afterIndex, long lastIndex) {
    return swarm.history().streamAfter(afterIndex).takeWhile(event -> event.index() <= lastIndex);
  }
}
