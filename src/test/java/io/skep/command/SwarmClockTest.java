package io.skep.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.NodeCommand;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.Specs;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The time since an event is the time that has passed, whatever the managers' clocks show. */
final class SwarmClockTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final LiveView live = new LiveView();
  private final InMemoryCommands log = new InMemoryCommands(live);
  private Duration passed = Duration.ZERO;

  private final class Host {
    final Duration uptime;
    Duration ahead = Duration.ZERO;
    OptionalLong kept = OptionalLong.empty();

    Host(int days) {
      uptime = Duration.ofDays(days);
    }

    SwarmClock start() {
      return new SwarmClock(
          () -> START.plus(passed).plus(ahead),
          () -> uptime.plus(passed).toNanos(),
          kept,
          base -> kept = OptionalLong.of(base));
    }

    SwarmClock lead() {
      SwarmClock clock = start();
      clock.becomeLeader(live.current());
      return clock;
    }
  }

  private void pass(int seconds) {
    passed = passed.plusSeconds(seconds);
  }

  private static Meta meta(SwarmClock leader) {
    return new Meta(leader.instant(), Principal.user("root", 0), Cause.command("1", "a test"));
  }

  private NodeId join(SwarmClock leader) {
    NodeId id = new NodeId("node" + log.size());
    var join =
        new NodeCommand.JoinNode(
            Specs.node("active", Map.of()),
            Specs.description(id.value(), 1),
            Specs.status(true),
            null);
    log.node(id, join, leader.stamp(meta(leader)));
    return id;
  }

  private long age(SwarmClock leader, NodeId id) {
    SwarmView view = leader.shiftToWallClock(live.current());
    return Duration.between(view.node(id).orElseThrow().value().updatedAt(), leader.instant())
        .toSeconds();
  }

  @ParameterizedTest
  @ValueSource(ints = {-1800, 1800})
  void eventsAndObjectsShowTheTimeOfDayWhileAgesStay(int step) {
    Host host = new Host(1);
    SwarmClock leader = host.lead();
    NodeId first = join(leader);
    pass(5);
    host.ahead = Duration.ofSeconds(step);
    assertThat(age(leader, first)).isEqualTo(5);

    NodeId second = join(leader);
    pass(2);
    assertThat(age(leader, first)).isEqualTo(7);
    assertThat(age(leader, second)).isEqualTo(2);
    assertThat(log.log().getFirst().recorded().meta().clockOffset()).isNull();
    assertThat(log.last().recorded().meta().time()).isEqualTo(START.plusSeconds(5L + step));
    var entry = live.current().node(first).orElseThrow();
    assertThat(entry.wallClockCreatedAt(entry.value().createdAt())).isEqualTo(START);
    assertThat(entry.wallClockUpdatedAt(entry.value().updatedAt())).isEqualTo(START);
  }

  @Test
  void aCommandFromBeforeAStepKeepsTheOldClock() {
    Host host = new Host(1);
    SwarmClock leader = host.lead();
    Meta early = meta(leader);
    pass(3);
    host.ahead = Duration.ofMinutes(-30);
    assertThat(leader.stamp(meta(leader)).clockOffset()).isEqualTo(-1_800_000);
    assertThat(leader.stamp(early).clockOffset()).isNull();
  }

  /** The request takes {@code there} seconds, and the answer {@code back}. */
  private void ask(SwarmClock asking, SwarmClock asked, int there, int back) {
    Consumer<SwarmClock.Reading> onAnswer = asking.beginRequest();
    pass(there);
    Optional<SwarmClock.Reading> reading = asked.read(live.current());
    pass(back);
    reading.ifPresent(onAnswer);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1800, 1800})
  void aNewManagerWithAnotherClockGoesOnWhereTheLeaderWas(int ahead) {
    SwarmClock leader = new Host(1).lead();
    NodeId last = join(leader);
    pass(10);
    Host other = new Host(9);
    other.ahead = Duration.ofSeconds(ahead);
    SwarmClock follower = other.start();
    ask(follower, leader, 0, 0);
    follower.becomeLeader(live.current());
    assertThat(age(follower, last)).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"0, 5, 0, 15", "5, 0, 0, 15", "0, 5, 600, 10", "5, 0, 600, 15", "5, 0, -600, 15"})
  void aSlowAnswerEndsNoDelayEarlyAndLeavesARightClockAlone(
      int there, int back, int ahead, int expectedAge) {
    SwarmClock leader = new Host(1).lead();
    NodeId last = join(leader);
    pass(10);
    Host other = new Host(9);
    other.ahead = Duration.ofSeconds(ahead);
    SwarmClock follower = other.start();
    ask(follower, leader, there, back);
    follower.becomeLeader(live.current());
    assertThat(age(follower, last)).isEqualTo(expectedAge);
  }

  @Test
  void aLeaderIgnoresALateAnswer() {
    Host other = new Host(9);
    other.ahead = Duration.ofMinutes(10);
    SwarmClock formerLeader = other.lead();
    SwarmClock leader = new Host(1).lead();
    NodeId node = join(leader);
    ask(leader, formerLeader, 1, 1);
    assertThat(age(leader, node)).isEqualTo(2);
  }

  @Test
  void aManagerThatDoesNotKnowTheTimeGivesNoAnswer() {
    assertThat(new Host(1).start().read(live.current())).isEmpty();
  }

  /** Clocks are set, daemons restart, hosts reboot one at a time, and any manager may lead next. */
  @Test
  void agesAreTrueAfterAnySequence() {
    Random random = new Random(83);
    Host[] hosts = {new Host(1), new Host(2), new Host(3)};
    SwarmClock[] clocks = {hosts[0].lead(), hosts[1].start(), hosts[2].start()};
    ask(clocks[1], clocks[0], 0, 0);
    ask(clocks[2], clocks[0], 0, 0);
    NodeId first = join(clocks[0]);
    int leader = 0;
    for (int step = 0; step < 2_000; step++) {
      int at = random.nextInt(3);
      int other = (at + 1 + random.nextInt(2)) % 3;
      boolean isElection = false;
      switch (random.nextInt(7)) {
        case 0 -> hosts[at].ahead = Duration.ofMinutes(random.nextInt(-600, 600));
        case 1 -> pass(random.nextInt(100));
        case 2 -> join(clocks[leader]);
        case 3 -> ask(clocks[at], clocks[leader], random.nextInt(5), random.nextInt(5));
        case 4 -> {
          clocks[at] = hosts[at].start();
          isElection = at == leader;
        }
        case 5 -> {
          hosts[at] = new Host(random.nextInt(100));
          hosts[at].ahead = Duration.ofMinutes(random.nextInt(-600, 600));
          clocks[at] = hosts[at].start();
          ask(clocks[at], clocks[other], random.nextInt(5), 0);
          isElection = at == leader;
        }
        default -> isElection = true;
      }
      if (isElection) {
        clocks[leader].becomeFollower();
        leader = random.nextInt(3);
        clocks[leader].becomeLeader(live.current());
      }
      assertThat(age(clocks[leader], first)).as("step %d", step).isEqualTo(passed.toSeconds());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-1800, 1800})
  void aStepWhileTheDaemonIsAwayIsNoticed(int step) {
    Host host = new Host(1);
    NodeId node = join(host.lead());
    pass(20);
    host.ahead = Duration.ofSeconds(step);
    assertThat(age(host.lead(), node)).isEqualTo(20);
  }

  @Test
  void aHostThatBootsWithItsClockBehindGoesOnFromTheLastEvent() {
    NodeId node = join(new Host(1).lead());
    pass(20);
    Host booted = new Host(0);
    booted.ahead = Duration.ofDays(-400);
    SwarmClock leader = booted.lead();
    pass(4);
    assertThat(age(leader, node)).isEqualTo(4);
  }
}
