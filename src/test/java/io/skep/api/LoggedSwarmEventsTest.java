package io.skep.api;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.skep.api.event.LoggedSwarmEvents;
import io.skep.api.event.SwarmEvent;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * The stream of events has no gaps and no duplicates, even if the daemon leaves and joins swarms.
 */
final class LoggedSwarmEventsTest {
  /**
   * A timeout for subscriptions that is too short for any. The stream must not depend on it, as a
   * busy machine would exceed even the default of 5 s.
   */
  private static final String NO_TIME =
      "pekko.stream.materializer.subscription-timeout.timeout=1ms";

  private static final ActorTestKit ACTORS =
      ActorTestKit.create(ConfigFactory.parseString("pekko.actor.provider = local, " + NO_TIME));
  private static final Optional<Instant> EVER = Optional.of(Instant.EPOCH);
  private static final Instant T1 = Instant.parse("2030-01-01T00:00:01Z");
  private static final Instant T2 = Instant.parse("2030-01-01T00:00:02Z");
  private static final Instant T3 = Instant.parse("2030-01-01T00:00:03Z");

  private final GoldenWorld world = new GoldenWorld();
  private final LoggedSwarmEvents events = new LoggedSwarmEvents(world);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void aSpanOfThePastHoldsBothItsEnds() {
    GoldenWireTest.found(world);
    create("s1", T1);
    create("s2", T2);
    create("s3", T3);

    assertThat(past(T1, T2)).containsExactly("service create s1", "service create s2");
    assertThat(past(T2, T2)).containsExactly("service create s2");
    assertThat(past(T3.plusNanos(1), T3.plusSeconds(1))).isEmpty();
  }

  @Test
  void whereThereWasNoSwarmNothingHappened() {
    assertThat(past(Instant.EPOCH, T3)).isEmpty();
  }

  @Test
  void sinceGoesOnIntoWhatHappensNow() {
    GoldenWireTest.found(world);
    create("s1", T1);
    create("s2", T2);
    SinkQueueWithCancel<SwarmEvent> following = follow(Optional.of(T2));

    assertThat(next(following)).isEqualTo("service create s2");
    create("s3", T3);
    assertThat(next(following)).isEqualTo("service create s3");
    following.cancel();
  }

  /**
   * A stream that was opened before there is a swarm must show the events of a swarm that comes
   * later.
   */
  @Test
  void whoListensBeforeThereIsASwarmHearsOfTheOneThatComes() {
    SinkQueueWithCancel<SwarmEvent> following = follow(EVER);
    GoldenWireTest.found(world);
    String node = world.localNodeId().orElseThrow().value();

    assertThat(next(following)).isEqualTo("node create " + node);
    create("s1", T1);
    assertThat(next(following)).isEqualTo("service create s1");
    following.cancel();
  }

  @Test
  void whoListensHearsOfTheNextSwarmToo() {
    GoldenWireTest.found(world);
    String first = world.localNodeId().orElseThrow().value();
    SinkQueueWithCancel<SwarmEvent> following = follow(EVER);
    assertThat(next(following)).isEqualTo("node create " + first);

    world.leaveNow();
    GoldenWireTest.found(world);
    String second = world.localNodeId().orElseThrow().value();

    assertThat(second).isNotEqualTo(first);
    assertThat(next(following)).isEqualTo("node create " + second);
    create("s1", T1);
    assertThat(next(following)).isEqualTo("service create s1");
    remove("s1");
    assertThat(next(following)).isEqualTo("service remove s1");
    following.cancel();
  }

  private List<String> past(Instant since, Instant until) {
    return await(events.pastEvents(since, until).runWith(Sink.seq(), ACTORS.system())).stream()
        .map(LoggedSwarmEventsTest::text)
        .toList();
  }

  private SinkQueueWithCancel<SwarmEvent> follow(Optional<Instant> since) {
    return events.follow(since).runWith(Sink.queue(), ACTORS.system());
  }

  /** Returns the next event, without those for the default networks. */
  private static String next(SinkQueueWithCancel<SwarmEvent> following) {
    String next = any(following);
    while (next.startsWith("network create ")) {
      next = any(following);
    }
    return next;
  }

  private static String any(SinkQueueWithCancel<SwarmEvent> following) {
    return await(following.pull()).map(LoggedSwarmEventsTest::text).orElse("(end)");
  }

  private static String text(SwarmEvent event) {
    return event.type() + " " + event.action() + " " + event.id();
  }

  private void create(String id, Instant time) {
    world
        .activeSwarm()
        .orElseThrow()
        .commands()
        .service(new ServiceId(id), new CreateService(Specs.service("of-" + id, 1)), meta(time));
  }

  private void remove(String id) {
    world
        .activeSwarm()
        .orElseThrow()
        .commands()
        .service(new ServiceId(id), new RemoveService(), meta(T3));
  }

  private static Meta meta(Instant time) {
    return new Meta(time, Principal.user("root", 0), Cause.command("1", "a test"));
  }
}
