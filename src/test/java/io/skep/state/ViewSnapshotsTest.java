package io.skep.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Snapshots are densest in the recent past, are limited in number and size, and never change. */
final class ViewSnapshotsTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final TaskSpec SPEC =
      new TaskSpec(null, null, null, null, null, null, null, null, 0, null);

  private SwarmView view = SwarmView.empty();

  private static Instant at(long second) {
    return START.plusSeconds(second);
  }

  /** Adds events that create a task each, one second apart. */
  private void pass(ViewSnapshots viewSnapshots, int events) {
    for (int i = 0; i < events; i++) {
      long index = view.index() + 1;
      TaskCreated task =
          new TaskCreated(
              new ServiceId("s"),
              "s",
              Map.of(),
              index,
              null,
              1,
              SPEC,
              null,
              TaskState.RUNNING,
              null,
              null);
      Meta meta = new Meta(at(index), Principal.system("test"), Cause.command("r", "test"));
      List<LoggedEvent> batch =
          List.of(new LoggedEvent(index, "task|t" + index, new Recorded<>(meta, task)));
      view = view.applyAll(batch);
      viewSnapshots.offer(view, batch);
    }
  }

  @Test
  void theNearestViewBeforeAnIndexAndATimeIsFound() {
    ViewSnapshots viewSnapshots = new ViewSnapshots(ViewArchive.NONE, 10, 100, Long.MAX_VALUE);
    pass(viewSnapshots, 95);
    assertThat(viewSnapshots.before(95, at(95)).index()).isEqualTo(90);
    assertThat(viewSnapshots.before(49, at(95)).index()).isEqualTo(40);
    assertThat(viewSnapshots.before(95, at(39)).index()).isEqualTo(30);
    assertThat(viewSnapshots.before(95, at(39)).tasks()).hasSize(30);
    assertThat(viewSnapshots.before(9, at(95)).index()).isZero();
    assertThat(viewSnapshots.before(95, at(9)).index()).isZero();
  }

  @Test
  void howeverLongTheLogIsTheViewsAreAsManyAndTheRecentPastIsNear() {
    ViewSnapshots viewSnapshots = new ViewSnapshots(ViewArchive.NONE, 1, 32, Long.MAX_VALUE);
    for (int events : new int[] {100, 900, 9_000}) {
      pass(viewSnapshots, events);
      assertThat(viewSnapshots.size()).isEqualTo(32);
      for (long index = 1; index <= view.index(); index++) {
        assertThat(index - viewSnapshots.before(index).index())
            .isLessThanOrEqualTo(view.index() - index);
      }
    }
  }

  @Test
  void viewsFromBeforeTheHorizonAreDropped() {
    ViewSnapshots viewSnapshots = new ViewSnapshots(ViewArchive.NONE, 10, 100, Long.MAX_VALUE);
    pass(viewSnapshots, 95);
    view = view.withHorizon(95, new Horizon(80, at(80), 0, false, 80));
    pass(viewSnapshots, 5);
    assertThat(viewSnapshots.size()).isEqualTo(3);
    assertThat(viewSnapshots.before(85).index()).isEqualTo(80);
  }

  @Test
  void theTasksOfAllKeptViewsAreBounded() {
    ViewSnapshots viewSnapshots = new ViewSnapshots(ViewArchive.NONE, 10, 64, 500);
    pass(viewSnapshots, 1000);
    assertThat(viewSnapshots.size()).isLessThanOrEqualTo(1);
    assertThat(viewSnapshots.before(1000, at(1000)).tasks().size()).isLessThanOrEqualTo(500);
  }
}
