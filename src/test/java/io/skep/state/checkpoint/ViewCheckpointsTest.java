package io.skep.state.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.EventHistory;
import io.skep.external.files.Directories;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.EventLog;
import io.skep.journal.PayloadCipher;
import io.skep.model.Cause;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.RandomWorld;
import io.skep.state.SwarmView;
import io.skep.state.checkpoint.ViewCheckpoints.Limits;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Seeds;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Views are restored from files, which are deleted if they cannot be used. */
final class ViewCheckpointsTest {
  private static final int STEPS = 400;
  private static final int EACH = 5;
  private static final int DISTANCE = 20;
  private static final Limits LIMITS = new Limits(DISTANCE, 1 << 20, 0);
  private static final PayloadCipher CIPHER = new AesGcmCipher(new byte[32]);

  @TempDir Path folder;
  private MemoryLog log;
  private List<LoggedEvent> events;

  @BeforeEach
  void store() throws IOException {
    log = history(1);
    events = new EventHistory(log).eventsAfter(0, Integer.MAX_VALUE);
    store(LIMITS);
  }

  private static MemoryLog history(long seed) {
    RandomWorld random = new RandomWorld(Seeds.generator(seed));
    for (int step = 0; step < STEPS; step++) {
      random.step();
    }
    MemoryLog written = new MemoryLog();
    for (LoggedEvent event : random.world().log()) {
      written.write(event.persistenceId(), event.recorded().event(), Cause.command("1", "test"));
    }
    return written;
  }

  /** Stores the views of the whole history. */
  private void store(Limits limits) throws IOException {
    for (LoggedEvent event : events.stream().filter(each -> each.index() % EACH == 0).toList()) {
      try (ViewCheckpoints checkpoints = open(log, limits)) { // closing waits for the writer
        checkpoints.offer(viewAt(event.index()), event.recorded().meta().time());
      }
    }
  }

  private ViewCheckpoints open(MemoryLog of, Limits limits) throws IOException {
    return ViewCheckpoints.open(folder, of, CIPHER, limits, () -> true);
  }

  private SwarmView viewAt(long index) {
    return SwarmView.empty().applyAll(events.subList(0, (int) index));
  }

  private List<Path> files() throws IOException {
    return Directories.walk(folder).stream().filter(Files::isRegularFile).sorted().toList();
  }

  private long size() throws IOException {
    long bytes = 0;
    for (Path file : files()) {
      bytes += Files.size(file);
    }
    return bytes;
  }

  private void deleteAll() throws IOException {
    for (Path file : files()) {
      Files.delete(file);
    }
  }

  @Test
  void aStartContinuesFromTheNewestView() throws IOException {
    try (ViewCheckpoints checkpoints = open(log, LIMITS)) {
      LiveView live = new LiveView(checkpoints);
      long from = live.current().index();
      assertThat(log.lastIndex() - from).isBetween(0L, (long) DISTANCE);
      assertThat(checkpoints.latestEventTime())
          .isAfterOrEqualTo(events.get((int) from - 1).recorded().meta().time());
      live.feed(new EventHistory(log).eventsAfter(from, DISTANCE));
      assertThat(live.current()).isEqualTo(viewAt(log.lastIndex()));
    }
  }

  @Test
  void anyMomentIsRestoredFromTheViewBeforeIt() throws IOException {
    try (ViewCheckpoints checkpoints = open(log, LIMITS)) {
      for (LoggedEvent event : events) {
        long stored = checkpoints.indexBefore(event.index(), event.recorded().meta().time());
        assertThat(event.index() - stored).isBetween(0L, (long) DISTANCE);
        assertThat(checkpoints.read(stored)).isEqualTo(viewAt(stored));
      }
      assertThat(checkpoints.indexBefore(log.lastIndex(), Instant.EPOCH)).isZero();
    }
  }

  @Test
  void aDamagedFileIsDeletedAndAnEarlierOneUsed() throws IOException {
    Path newest;
    try (ViewCheckpoints checkpoints = open(log, LIMITS)) {
      long index = checkpoints.newest().index();
      newest =
          files().stream()
              .filter(file -> file.getFileName().toString().startsWith(index + "-"))
              .findFirst()
              .orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(newest);
    bytes[bytes.length / 2] ^= 1;
    Files.write(newest, bytes);
    try (ViewCheckpoints checkpoints = open(log, LIMITS)) {
      SwarmView view = checkpoints.newest();
      assertThat(view.index()).isPositive();
      assertThat(view).isEqualTo(viewAt(view.index()));
    }
    assertThat(newest).doesNotExist();
  }

  @Test
  void viewsOfAnotherLogAndOfALongerOneAreNotUsed() throws IOException {
    MemoryLog other = history(2);
    assertThat(open(other, LIMITS).newest()).isEqualTo(SwarmView.empty());
    assertThat(files()).isEmpty();

    store(LIMITS);
    MemoryLog shorter = new MemoryLog();
    for (LoggedEvent event : events.subList(0, events.size() / 2)) {
      shorter.write(event.persistenceId(), event.recorded().event(), Cause.command("1", "test"));
    }
    assertThat(open(shorter, LIMITS).newest().index())
        .isBetween(shorter.lastIndex() - DISTANCE, shorter.lastIndex());
  }

  /** Cassandra's log is read page by page at each start, and the first page is not its end. */
  @Test
  void aLogThatIsStillBeingReadKeepsItsViews() throws IOException {
    List<Path> before = files();
    long[] read = {0};
    InvocationHandler slowly =
        (self, method, arguments) ->
            method.getName().equals("lastIndex")
                ? Math.min(log.lastIndex(), read[0] += DISTANCE)
                : method.invoke(log, arguments);
    EventLog growing =
        (EventLog)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {EventLog.class}, slowly);
    assertThat(ViewCheckpoints.open(folder, growing, CIPHER, LIMITS, () -> true).newest().index())
        .isGreaterThan(log.lastIndex() - 2 * DISTANCE);
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void filesOfAnotherVersionAndUnfinishedOnesAreDeleted() throws IOException {
    Path version = files().getFirst().getParent();
    Path old = Files.createDirectories(folder.resolve("00000000"));
    Files.writeString(old.resolve("20-20.view"), "another form");
    Files.writeString(version.resolve("60-60.view.new"), "not finished");
    int complete = files().size() - 2;
    open(log, LIMITS).close();
    assertThat(old).doesNotExist();
    assertThat(files()).hasSize(complete);
  }

  @Test
  void nothingIsStoredBeforeTheEventsAreDealtWith() throws IOException {
    deleteAll();
    try (ViewCheckpoints checkpoints =
        ViewCheckpoints.open(folder, log, CIPHER, LIMITS, () -> false)) {
      checkpoints.offer(viewAt(log.lastIndex()), Instant.MAX);
    }
    assertThat(files()).isEmpty();
  }

  @Test
  void olderViewsAreThinnedOutWhenThereIsTooMuch() throws IOException {
    deleteAll();
    store(new Limits(EACH, 1 << 20, 0));
    long all = size();
    deleteAll();
    store(new Limits(EACH, all / 2, 0));
    assertThat(size()).isBetween(all / 8, all / 2);
    try (ViewCheckpoints checkpoints = open(log, LIMITS)) {
      assertThat(log.lastIndex() - checkpoints.newest().index()).isLessThanOrEqualTo(DISTANCE);
    }
  }
}
