package io.skep.diagnosis.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.AgentAnswer.Encryption;
import io.skep.protocol.AgentAnswer.Path;
import io.skep.protocol.NetworkUpdate.Peer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The broken part of a way is named from what both of its ends have seen. */
final class PathResultsTest {
  private static final int MTU = 1450;
  private static final Path WELL = new Path(true, MTU, true);
  private static final Path SILENT = new Path(false, 0, false);

  private static List<String> faults(Path there, Path back, Set<String> heardBy1, Set<String> by2) {
    return faults(there, back, heardBy1, by2, Map.of());
  }

  /** With an encrypted network, over ways that carry all else. */
  private static List<String> faults(Encryption of1, Encryption of2) {
    return faults(WELL, WELL, Set.of("n2"), Set.of("n1"), Map.of("n1", of1, "n2", of2));
  }

  private static List<String> faults(
      Path there,
      Path back,
      Set<String> heardBy1,
      Set<String> by2,
      Map<String, Encryption> encryption) {
    return new PathResults(
            4789,
            MTU,
            List.of(),
            Map.of(
                "n1", new Peer("n1", "h1", "10.0.0.1", 1, false, ""),
                "n2", new Peer("n2", "h2", "10.0.0.2", 2, false, "")),
            Map.of("n1", "eth0", "n2", "ens192"),
            Map.of("n1", Map.of("n2", there), "n2", Map.of("n1", back)),
            Map.of("n1", heardBy1, "n2", by2),
            encryption)
        .faults().stream()
            .map(fault -> fault.from() + "-" + fault.to() + " " + fault.problem())
            .sorted()
            .toList();
  }

  private static List<String> faults(Path there, Path back) {
    return faults(there, back, Set.of("n2"), Set.of("n1"));
  }

  @Test
  void nothingIsWrongWithWaysThatCarryAll() {
    assertThat(faults(WELL, WELL)).isEmpty();
  }

  /** Neither node gets an answer then, but only one of them is not heard. */
  @Test
  void aPortClosedInOneDirectionIsNamedForThisDirectionOnly() {
    assertThat(faults(SILENT, SILENT, Set.of("n2"), Set.of()))
        .containsExactly("h1-h2 UDP port 4789 is closed");
    assertThat(faults(SILENT, SILENT, Set.of(), Set.of()))
        .containsExactly("h1-h2 UDP port 4789 is closed", "h2-h1 UDP port 4789 is closed");
  }

  @Test
  void aPortClosedForEncryptedPacketsIsNamedForThisDirectionOnly() {
    assertThat(faults(new Encryption("", List.of("n2")), new Encryption("", List.of("n1"))))
        .isEmpty();
    assertThat(faults(new Encryption("", List.of("n2")), new Encryption("", List.of())))
        .containsExactly("h1-h2 UDP port 4790 is closed");
  }

  /** The port is of no use to it, so it is not named too. */
  @Test
  void aNodeThatCannotEncryptIsNamedWithTheReason() {
    assertThat(faults(new Encryption("", List.of()), new Encryption("no wg", List.of())))
        .containsExactly("h2- cannot take part in encrypted networks: no wg");
  }

  @Test
  void theLargestPacketThatPassesIsNamed() {
    assertThat(faults(new Path(true, 1322, false), WELL))
        .containsExactly("h1-h2 packets of more than 1372 bytes are lost");
  }

  /** A transfer needs answers, which have wrong checksums too: it fails in both directions. */
  @Test
  void wrongChecksumsAreNamedForTheHostThatComputesThem() {
    assertThat(faults(WELL, new Path(true, 0, false)))
        .containsExactly("h2-h1 packets arrive with wrong checksums");
    assertThat(faults(new Path(true, MTU, false), new Path(true, 0, false)))
        .containsExactly("h2-h1 packets arrive with wrong checksums");
    assertThat(faults(new Path(true, MTU, false), WELL))
        .containsExactly("h1-h2 small packets pass, but transfers over TCP break off");
  }
}
