package io.skep.node;

import static io.skep.node.DataDirectoryTest.STATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Concurrent writes of the state file must not conflict. They occur when a new swarm is created
 * while its node is told the managers.
 */
final class SwarmStateFileTest {

  @TempDir private Path folder;

  @Test
  void anUnfinishedSwarmIsNotOnTheDisk() {
    SwarmStateFile kept = new SwarmStateFile(STATE, folder);
    kept.changeOrWarn(state -> state.withKnownManagers(List.of("10.0.0.9:2377")));
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void whatWasLearntBeforeIsWrittenWithIt() throws IOException {
    SwarmStateFile kept = new SwarmStateFile(STATE, folder);
    kept.changeOrWarn(state -> state.withKnownManagers(List.of("10.0.0.9:2377")));
    kept.write();
    assertThat(SwarmState.read(folder)).hasValue(kept.current());
    assertThat(kept.current().managers()).containsExactly("10.0.0.9:2377");
  }

  @Test
  void laterChangesAreWrittenAtOnce() throws IOException {
    SwarmStateFile kept = new SwarmStateFile(STATE, folder);
    kept.write();
    kept.changeOrWarn(state -> state.withKnownManagers(List.of("10.0.0.9:2377")));
    assertThat(SwarmState.read(folder)).hasValue(kept.current());
  }

  /**
   * A worker that is promoted and demoted again within seconds has not read the log yet, so as a
   * manager it knows no others. It must keep the managers that it knew before, or it could not
   * connect any more.
   */
  @Test
  void whoIsToldOfNobodyElseKeepsThoseItKnew() {
    SwarmState worker = STATE.withKnownManagers(List.of("10.0.0.9:2377", "10.0.0.8:2377"));
    assertThat(worker.withKnownManagers(List.of())).isEqualTo(worker);
    assertThat(worker.withKnownManagers(List.of(worker.controlAddress()))).isEqualTo(worker);
  }

  @Test
  void whatANewManagerReadsFirstReplacesNobody() {
    SwarmState known = STATE.withKnownManagers(List.of("10.0.0.9:2377"));
    assertThat(known.managersWith(List.of("10.0.0.1:2377")))
        .containsExactly("10.0.0.1:2377", "10.0.0.9:2377");
  }
}
