package io.skep.agent.network.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.NetworkEngine.ListedContainer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Managers learn the names of plain containers, and whether they run, from their nodes. */
final class ChangedContainersTest {
  private static final String ID = "0123456789abcdef";
  private static final long LATER = ChangedContainers.REPORT_INTERVAL.toNanos();
  private static final TaskEndpoint NEW = told(true);
  private static final TaskEndpoint RUNNING = told(true, "0123456789ab");
  private static final TaskEndpoint STOPPED = told(false, "0123456789ab");

  private final ChangedContainers changed = new ChangedContainers();

  private static TaskEndpoint told(boolean ready, String... aliases) {
    return new TaskEndpoint(
        TaskEndpoint.standaloneId("back", "n1.key"),
        "one",
        List.of(aliases),
        "",
        "n1",
        Map.of(),
        ready);
  }

  private boolean isReported(TaskEndpoint told, String name, boolean running, long nanos) {
    return changed
        .findChanged(List.of(told), Map.of("key", new ListedContainer(ID, name, running)), nanos)
        .containsKey(told);
  }

  @Test
  void eachChangeIsReportedAtOnce() {
    assertThat(isReported(NEW, "one", true, 0)).isTrue();
    assertThat(isReported(RUNNING, "two", true, 0)).isTrue();
    assertThat(isReported(RUNNING, "one", false, 0)).isTrue();
    assertThat(isReported(STOPPED, "one", true, 0)).isTrue();
  }

  @Test
  void aReportIsRepeatedUntilTheManagersKnow() {
    assertThat(isReported(NEW, "one", true, 0)).isTrue();
    assertThat(isReported(NEW, "one", true, 1)).isFalse();
    assertThat(isReported(NEW, "one", true, LATER)).isTrue();
    assertThat(isReported(RUNNING, "one", true, 2 * LATER)).isFalse();
  }

  @Test
  void aNewContainerHasTimeToStart() {
    assertThat(isReported(NEW, "one", false, 0)).isFalse();
    assertThat(changed.hasDelayedReport()).isTrue();
    assertThat(isReported(NEW, "one", false, LATER)).isTrue();
    assertThat(changed.hasDelayedReport()).isFalse();
  }
}
