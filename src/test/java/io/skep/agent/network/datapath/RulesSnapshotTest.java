package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.agent.network.datapath.RulesSnapshot.TableRef;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The script that reads the kernel's settings says what is there, and no more. */
final class RulesSnapshotTest {
  private static RulesSnapshot read(TableRef... places) throws InterruptedException {
    return RulesSnapshot.parse(Shell.run(RulesSnapshot.script(List.of(), List.of(places))).text());
  }

  /**
   * When containers ended between two rounds, the log and the swarm's events said that somebody had
   * changed their tables.
   */
  @Test
  void aContainerThatHasEndedHasNoTable() throws Exception {
    Process container = new ProcessBuilder("true").start();
    container.waitFor();
    TableRef place = new TableRef(container.pid(), "inet skep");
    assertThat(read(place).checksum(place)).isEmpty();
  }

  @Test
  @Tag("integration")
  void aMissingTableHasAChecksumOfItsOwn() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "entering a namespace needs root");
    TableRef host = new TableRef(0, "inet skep-of-nobody");
    TableRef running = new TableRef(ProcessHandle.current().pid(), "inet skep-of-nobody");
    RulesSnapshot reading = read(host, running);
    assertThat(reading.checksum(host)).isNotEmpty().isEqualTo(reading.checksum(running));
  }
}
