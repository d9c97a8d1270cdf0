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
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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

  @ParameterizedTest
  @ValueSource(ints = {-1800, 1800})
  void aFollowerWithAnotherClockGoesOnWhereTheLeaderWas(int ahead) {
    SwarmClock leader = new Host(1).lead();
    Host other = new Host(9);
    other.ahead = Duration.ofSeconds(ahead);
    SwarmClock follower = other.start();
    live.addListener((_, events) -> follower.observe(events, log.size()));
    join(leader);
    pass(3);
    NodeId last = join(leader);
    pass(10);
    follower.becomeLeader(live.current());
    assertThat(age(follower, last)).isEqualTo(10);
  }

  /**
   * On a busy host no two events had the same delay, and the new leader cut a restart delay short.
   */
  @Test
  void aFollowerLearnsFromEventsThatArriveUnevenlyLate() {
    SwarmClock leader = new Host(1).lead();
    Host other = new Host(9);
    other.ahead = Duration.ofMinutes(10);
    SwarmClock follower = other.start();
    for (int late : new int[] {3, 0, 2, 1}) {
      join(leader);
      pass(late);
      follower.observe(List.of(log.last()), log.size());
      pass(3);
    }
    NodeId last = join(leader);
    pass(10);
    follower.becomeLeader(live.current());
    assertThat(age(follower, last)).isEqualTo(10);
  }

  @Test
  void aBurstThatIsReadAsFastAsItWasWrittenTeachesNothing() {
    SwarmClock leader = new Host(1).lead();
    join(leader);
    pass(3);
    NodeId last = join(leader);
    pass(600);
    SwarmClock restarted = new Host(9).start();
    for (var event : log.log()) {
      restarted.observe(List.of(event), 100_000);
      pass(3);
    }
    restarted.becomeLeader(live.current());
    assertThat(age(restarted, last)).isEqualTo(606);
  }

  @Test
  void oldEventsTeachAFollowerNothing() {
    SwarmClock leader = new Host(1).lead();
    join(leader);
    pass(60);
    NodeId last = join(leader);
    pass(600);
    SwarmClock follower = new Host(9).start();
    for (var event : log.log()) {
      follower.observe(List.of(event), log.size());
      pass(3);
    }
    follower.becomeLeader(live.current());
    assertThat(age(follower, last)).isEqualTo(606);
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
