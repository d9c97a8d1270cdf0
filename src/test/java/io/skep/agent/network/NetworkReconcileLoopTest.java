package io.skep.agent.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.network.state.NetworkState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The pauses between rounds, and when failed rounds are a problem of the node. */
final class NetworkReconcileLoopTest {
  @Test
  void slowRoundsRestLongerButNeverASecond() {
    assertThat(NetworkReconcileLoop.cooldownAfter(Duration.ofMillis(10))).hasMillis(30);
    assertThat(NetworkReconcileLoop.cooldownAfter(Duration.ofSeconds(10))).hasMillis(500);
  }

  @Test
  void checksBecomeRarerWhileNothingHappens() {
    assertThat(NetworkReconcileLoop.monitoredInterval(Duration.ZERO)).hasSeconds(15);
    assertThat(NetworkReconcileLoop.monitoredInterval(Duration.ofSeconds(40))).hasSeconds(40);
    assertThat(NetworkReconcileLoop.monitoredInterval(Duration.ofDays(1))).hasSeconds(60);
  }

  /** The node reported the first failure as a condition, and its new tasks were rejected. */
  @Test
  void onlyThreeFailuresInARowAreAProblem() {
    String gone = "Device does not exist";
    String broken = "Operation not supported";
    ScriptedWork work = new ScriptedWork(List.of(gone, gone, "", gone, broken, broken, "", ""));

    work.rounds.run();

    assertThat(work.problemsBefore).containsExactly("", "", "", "", "", "", broken, "");
  }

  /** Fails each round with the next error, unless that is empty. */
  private static final class ScriptedWork implements NetworkReconcileLoop.Reconciler {
    final NetworkReconcileLoop rounds = new NetworkReconcileLoop(this);
    final List<String> problemsBefore = new ArrayList<>();
    private final Iterator<String> errors;

    ScriptedWork(List<String> errors) {
      this.errors = errors.iterator();
    }

    @Override
    public List<String> reconcile(NetworkState all, boolean look) {
      problemsBefore.add(rounds.problem());
      String error = errors.next();
      if (!error.isEmpty()) {
        throw new IllegalStateException(error);
      }
      if (errors.hasNext()) {
        rounds.requestRound();
      } else {
        rounds.close();
      }
      return List.of();
    }

    @Override
    public void onFailure() {}

    @Override
    public boolean isUnfinished() {
      return false;
    }

    @Override
    public boolean isMonitoring() {
      return true;
    }
  }
}
