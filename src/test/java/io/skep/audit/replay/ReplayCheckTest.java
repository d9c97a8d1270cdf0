package io.skep.audit.replay;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.EventHistory;
import io.skep.journal.AesGcmCipher;
import io.skep.model.Cause;
import io.skep.state.LoggedEvent;
import io.skep.state.RandomWorld;
import io.skep.state.SwarmView;
import io.skep.state.checkpoint.ViewCheckpoints;
import io.skep.state.checkpoint.ViewCheckpoints.Limits;
import io.skep.state.checkpoint.ViewDigest;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds views that the log does not give, and views that differ from the leader's. */
final class ReplayCheckTest {
  private static final int STEPS = 300;

  @TempDir Path folder;
  private final MemoryLog log = new MemoryLog();
  private List<LoggedEvent> events;

  @BeforeEach
  void history() {
    RandomWorld random = new RandomWorld(Seeds.generator(1));
    for (int step = 0; step < STEPS; step++) {
      random.step();
    }
    for (LoggedEvent event : random.world().log()) {
      log.write(event.persistenceId(), event.recorded().event(), Cause.command("1", "test"));
    }
    events = new EventHistory(log).eventsAfter(0, Integer.MAX_VALUE);
  }

  private SwarmView viewAt(int index) {
    return SwarmView.empty().applyAll(events.subList(0, index));
  }

  /** Writes two checkpoints, and returns the result of the check of the second one. */
  private ReplayCheck.Status checked(SwarmView second, LongFunction<Optional<ViewDigest>> leader)
      throws IOException {
    try (ViewCheckpoints checkpoints =
            ViewCheckpoints.open(
                folder,
                log,
                new AesGcmCipher(new byte[32]),
                new Limits(1, 1 << 20, 0),
                () -> true);
        ReplayCheck check = new ReplayCheck(log, checkpoints, leader)) {
      int half = events.size() / 2;
      checkpoints.offer(viewAt(half), Instant.EPOCH);
      await().until(() -> checkpoints.newest().index() == half);
      checkpoints.setListener(check);
      checkpoints.offer(second, Instant.EPOCH);
      await().until(() -> check.status().checks() == 1);
      assertThat(check.status().replayedEvents()).isEqualTo(second.index() - half);
      assertThat(checkpoints.newest().index())
          .isEqualTo(second.equals(viewAt((int) second.index())) ? second.index() : half);
      return check.status();
    }
  }

  @Test
  void theLogGivesTheView() throws IOException {
    SwarmView view = viewAt(events.size());
    assertThat(checked(view, index -> Optional.of(ViewDigest.of(viewAt((int) index)))).difference())
        .isEmpty();
  }

  @Test
  void aChangedViewIsReportedAndNotUsedAgain() throws IOException {
    SwarmView right = viewAt(events.size());
    SwarmView wrong = withoutLastTask(right);
    assertThat(checked(wrong, index -> Optional.empty()).difference())
        .hasValueSatisfying(
            words ->
                assertThat(words).startsWith("Events ").contains("(tasks").contains("restart"));
  }

  @Test
  void anotherViewOfTheLeaderIsReported() throws IOException {
    SwarmView view = viewAt(events.size());
    assertThat(
            checked(view, index -> Optional.of(ViewDigest.of(withoutLastTask(view)))).difference())
        .hasValueSatisfying(
            words -> assertThat(words).contains("differs from that of the leader (tasks)"));
  }

  private static SwarmView withoutLastTask(SwarmView view) {
    return new SwarmView(
        view.index(),
        view.cluster(),
        view.nodes(),
        view.services(),
        view.tasks().minus(view.tasks().keySet().iterator().next()),
        view.serviceNames(),
        view.tasksByService(),
        view.tasksByNode(),
        view.restarts(),
        view.removals(),
        view.removedNodes(),
        view.shared(),
        view.horizon(),
        view.policy(),
        view.clockOffset());
  }
}
