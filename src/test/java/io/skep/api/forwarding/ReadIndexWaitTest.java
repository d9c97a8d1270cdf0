package io.skep.api.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.simulation.InMemoryCommands;
import io.skep.simulation.Specs;
import io.skep.state.LiveView;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * If the disk of a manager is full, its view stands still. Reads must not wait for it for seconds,
 * as another manager has already taken over.
 */
final class ReadIndexWaitTest {
  private final LiveView view = new LiveView();
  private final InMemoryCommands commands = new InMemoryCommands(view);
  private final ReadIndexWait readIndexWait = new ReadIndexWait(view, Duration.ofMillis(50));

  private void join(String node) {
    commands.node(
        new NodeId(node),
        new JoinNode(Specs.node("active", Map.of()), null, Specs.status(true), null),
        new Meta(Instant.EPOCH, Principal.user("root", 0), Cause.command("c", "a test")));
  }

  private long next() {
    return view.current().index() + 1;
  }

  @Test
  void whatTheViewHasIsToldAtOnceAndNothingIsOwed() {
    assertThat(readIndexWait.awaitIndex(view.current().index())).isCompletedWithValue(true);
    assertThat(readIndexWait.isBehind()).isFalse();
  }

  @Test
  void whoFollowsIsWaitedFor() {
    ReadIndexWait patient = new ReadIndexWait(view, Duration.ofMinutes(1));
    var told = patient.awaitIndex(next()).toCompletableFuture();
    assertThat(told).isNotDone();
    join("n1");
    assertThat(told.join()).isTrue();
    assertThat(patient.isBehind()).isFalse();
  }

  @Test
  void whoStandsStillIsNotWaitedForButOwesWhatWasTold() {
    assertThat(readIndexWait.awaitIndex(next()).toCompletableFuture().join()).isFalse();
    assertThat(readIndexWait.isBehind()).isTrue();
    assertThat(readIndexWait.awaitIndex(next() + 1))
        .as("the next does not wait")
        .isCompletedWithValue(false);
    join("n1");
    assertThat(readIndexWait.isBehind()).isTrue();
    join("n2");
    assertThat(readIndexWait.isBehind()).isFalse();
  }

  @Test
  void whoEndsFailsThoseWhoWait() {
    ReadIndexWait patient = new ReadIndexWait(view, Duration.ofMinutes(1));
    var told = patient.awaitIndex(next()).toCompletableFuture();
    view.close();
    assertThatThrownBy(told::join).hasMessageContaining("no longer follows");
  }
}
