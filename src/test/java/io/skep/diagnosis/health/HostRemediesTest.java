package io.skep.diagnosis.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class HostRemediesTest {
  @Test
  void aLostQuorumComesBeforeTheWriteThatWaitsForIt() {
    String waits = ManagerProblems.ofStuckWrites(Duration.ofMinutes(1)).orElseThrow();
    assertThat(
            HostRemedies.causesFirst(new TreeMap<>(Map.of("journal", waits, "leader", "none")))
                .keySet())
        .containsExactly("leader", "journal");
  }

  @Test
  void onlyAHarmlessCommandIsTakenFromAMessage() {
    assertThat(HostRemedies.of("Run \"systemctl start docker\".", "n1"))
        .isEqualTo("systemctl start docker  # on n1");
    assertThat(HostRemedies.of("Run \"docker swarm leave\".", "n1"))
        .isEqualTo("skep doctor  # on n1");
  }
}
