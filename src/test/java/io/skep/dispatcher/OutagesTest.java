package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The two steps of a failure with default settings, on a virtual clock. */
final class OutagesTest {
  private static final long LOOK = 250;

  private final FailureDetector detector =
      new FailureDetector(FailureDetectorSettings.defaults(), 0);
  private final Set<NodeId> mute = new HashSet<>();
  private final Set<NodeId> cutOff = new HashSet<>();
  private final List<String> steps = new ArrayList<>();
  private final List<NodeId> nodes = new ArrayList<>();
  private Duration period = Duration.ofSeconds(5);
  private boolean gossip = true;
  private boolean rebooted;
  private long millis;

  private void swarm(int all, int lost) {
    IntStream.range(0, all).forEach(i -> nodes.add(new NodeId("n" + i)));
    nodes.forEach(node -> detector.recordMessage(node, 0));
    mute.addAll(nodes.subList(0, lost));
    cutOff.addAll(mute);
  }

  private void pass(int seconds) {
    for (long end = millis + seconds * 1000L; millis < end; ) {
      millis += LOOK;
      long now = Duration.ofMillis(millis).toNanos();
      nodes.stream()
          .filter(node -> !mute.contains(node))
          .forEach(node -> detector.recordMessage(node, now));
      Predicate<NodeId> answers = node -> !cutOff.contains(node);
      detector
          .check(
              now, new LifeSigns(gossip ? mute : Set.of(), answers, answers, _ -> rebooted), period)
          .forEach(fall -> steps.add(fall.stage() + " " + millis));
    }
  }

  @ParameterizedTest
  @CsvSource({"5, true, 15000", "5, false, 15000", "2, true, 6000", "30, true, 90000"})
  void aDeadHostIsSilentSoonAndDownAfterThreePeriods(int seconds, boolean withGossip, int down) {
    period = Duration.ofSeconds(seconds);
    gossip = withGossip;
    swarm(3, 1);
    pass(200);
    assertThat(steps).containsExactly("SILENT 2500", "DOWN " + down);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 7, 10, 11})
  void aShortOutageTakesNoNodeDownEvenIfItsAgentIsSlowToCall(int seconds) {
    swarm(3, 1);
    pass(seconds);
    cutOff.clear();
    pass(5);
    mute.clear();
    pass(100);
    assertThat(steps).containsExactly("SILENT 2500");
  }

  @Test
  void aHostThatComesBackWithoutItsDaemonIsDownOnTime() {
    swarm(3, 1);
    pass(5);
    cutOff.clear();
    pass(100);
    assertThat(steps).containsExactly("SILENT 2500", "DOWN 15000");
  }

  @Test
  void aPeriodShorterThanTheAgentsHeartbeatTakesNoHealthyNodeDown() {
    period = Duration.ofMillis(100);
    swarm(3, 3);
    pass(2);
    assertThat(steps).isEmpty();
  }

  @Test
  void aHostThatGoesAfterItsDaemonTakesBothSteps() {
    swarm(3, 1);
    cutOff.clear();
    pass(10);
    cutOff.addAll(mute);
    pass(100);
    assertThat(steps).containsExactly("AWAY 2500", "SILENT 12500", "DOWN 25000");
  }

  @Test
  void aHostThatRebootsBeforeItsFirstProbeTakesBothSteps() {
    swarm(3, 1);
    detector.recordStopping(nodes.getFirst(), 0);
    pass(5);
    rebooted = true;
    pass(100);
    assertThat(steps).containsExactly("SILENT 7750", "DOWN 20250");
  }

  @Test
  void aLongPeriodAlsoCoversAStoppedDaemon() {
    period = Duration.ofMinutes(1);
    swarm(3, 1);
    cutOff.clear();
    pass(200);
    assertThat(steps).containsExactly("AWAY 2500", "DOWN 182500");
  }

  @Test
  void theLeaderBeforeTakesBothSteps() {
    swarm(3, 1);
    nodes.forEach(node -> detector.expectInherited(node, 0));
    pass(100);
    assertThat(steps).containsExactly("SILENT 2000", "DOWN 15000");
  }

  @ParameterizedTest
  @CsvSource({"4, 2, 2, 2", "3, 2, 1, 2", "5, 4, 1, 2", "40, 20, 20, 20", "40, 21, 4, 8"})
  void whenMostNodesAreSilentTheyGoDownSlowly(int all, int lost, int first, int second) {
    swarm(all, lost);
    pass(44);
    assertThat(steps).filteredOn("SILENT 2500"::equals).hasSize(lost);
    assertThat(down()).isEqualTo(first);
    pass(1);
    assertThat(down()).isEqualTo(second);
    pass(300);
    assertThat(down()).isEqualTo(lost);
  }

  @Test
  void onceMostAreBackTheRestGoDownAtOnce() {
    swarm(9, 8);
    pass(20);
    mute.retainAll(nodes.subList(0, 3));
    pass(1);
    assertThat(down()).isEqualTo(3);
  }

  private long down() {
    return steps.stream().filter(step -> step.startsWith("DOWN")).count();
  }
}
