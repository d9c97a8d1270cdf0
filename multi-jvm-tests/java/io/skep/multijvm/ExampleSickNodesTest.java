package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.RealTimeouts;
import io.skep.testbed.Standstill;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Releases the application of {@code deploy/example/notes} under load while one worker's disk is
 * full, and again while the other worker's engine hangs.
 */
@Tag("exhaustive")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@RealTimeouts
final class ExampleSickNodesTest {
  @TempDir Path files;
  private ExampleApplication notes;

  @Test
  void noRequestAndNoRowIsLost() throws InterruptedException {
    try (Swarm swarm = Swarm.start(Member.Kind.SKEP, 1, 2)) {
      notes = ExampleApplication.start(swarm, files, swarm.member("m1"));
      notes.whileWriting(
          () -> {
            notes.underLoad("a full disk", "", () -> releaseWithFullDisk(swarm.member("w1")));
            notes.underLoad("a hung engine", "", () -> releaseWithHungEngine(swarm.member("w2")));
          });
      notes.assertNoLosses();
    }
  }

  private void releaseWithFullDisk(Member worker) {
    String filler = worker.state() + "/filler";
    worker.shell("cat /dev/zero >" + filler); // ends when nothing more fits
    try {
      release(2, worker, "disk");
    } finally {
      worker.shell("rm -f " + filler).orThrow();
    }
    awaitOnly(2);
  }

  private void releaseWithHungEngine(Member worker) {
    ProcessHandle engine = worker.host().engineProcess().orElseThrow();
    Standstill.begin(engine);
    try {
      release(1, worker, "engine");
    } finally {
      Standstill.end(engine);
    }
    awaitOnly(1);
  }

  private void release(int number, Member sick, String cause) {
    notes.deploy(number, "with a sick " + cause).orThrow();
    assertThat(notes.front()).contains("release " + number);
    assertThat(notes.skep("health").out().lines())
        .anyMatch(line -> line.contains(sick.name()) && line.contains(cause));
  }

  /** Waits until a worker that has recovered has stopped its tasks of the release before. */
  private void awaitOnly(int release) {
    String format = "{{.Image}} {{.CurrentState}}";
    await()
        .untilAsserted(
            () ->
                assertThat(notes.docker().lines("service", "ps", "--format", format, "notes_web"))
                    .filteredOn(line -> line.contains(" Running"))
                    .hasSize(3)
                    .allMatch(line -> line.startsWith("notes:" + release)));
  }
}
