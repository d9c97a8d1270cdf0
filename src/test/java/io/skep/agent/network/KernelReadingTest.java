package io.skep.agent.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.agent.network.KernelReading.TablePlace;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The script that reads the kernel's settings says what is there, and no more. */
final class KernelReadingTest {
  private static KernelReading read(TablePlace... places) throws InterruptedException {
    return KernelReading.parse(Shell.run(KernelReading.script(List.of(), List.of(places))).text());
  }

  /**
   * When containers ended between two rounds, the log and the swarm's events said that somebody had
   * changed their tables.
   */
  @Test
  void aContainerThatHasEndedHasNoTable() throws Exception {
    Process container = new ProcessBuilder("true").start();
    container.waitFor();
    TablePlace place = new TablePlace(container.pid(), "inet skep");
    assertThat(read(place).sum(place)).isEmpty();
  }

  @Test
  @Tag("integration")
  void aMissingTableHasAChecksumOfItsOwn() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "entering a namespace needs root");
    TablePlace host = new TablePlace(0, "inet skep-of-nobody");
    TablePlace running = new TablePlace(ProcessHandle.current().pid(), "inet skep-of-nobody");
    KernelReading reading = read(host, running);
    assertThat(reading.sum(host)).isNotEmpty().isEqualTo(reading.sum(running));
  }
}
