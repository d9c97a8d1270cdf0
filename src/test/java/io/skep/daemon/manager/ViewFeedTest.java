package io.skep.daemon.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.diagnosis.conditions.Elections;
import io.skep.entity.task.TaskEvent;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.StoredEvent;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.spec.TaskState;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.testdata.Life;
import io.skep.testdata.MemoryLog;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class ViewFeedTest {
  private final List<StoredEvent> withoutCreation =
      List.of(
          StoredEvent.of(
              1,
              1,
              Life.START,
              "task|t1",
              2,
              new Recorded<>(
                  new Meta(Life.START, Principal.system("t"), Cause.command("r", "t")),
                  new TaskEvent.TaskDesired(TaskState.SHUTDOWN))));

  @Test
  void anEventThatCannotBeAppliedIsNamed() {
    ViewFeed feed = feed(events -> {});
    assertThatThrownBy(() -> feed.onEvents(withoutCreation))
        .isInstanceOf(IllegalStateException.class);
    assertThat(feed.failure().orElseThrow()).contains("the events after 0", "task t1");
  }

  @Test
  void aJournalThatIsAwayForAWhileIsNoFailure() {
    var away = new JournalUnavailableException(JournalUnavailableException.Reason.DATABASE, "away");
    ViewFeed feed =
        feed(
            events -> {
              throw away;
            });
    assertThatThrownBy(() -> feed.onEvents(withoutCreation)).isSameAs(away);
    assertThat(feed.failure()).isEmpty();
  }

  private static ViewFeed feed(Consumer<List<LoggedEvent>> follower) {
    return new ViewFeed(new MemoryLog(), follower, new LiveView(), new Elections(Life.START));
  }
}
