package io.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.model.ClusterId;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OwnAddressTest {
  /** Reserved for documentation, so no host has it. */
  private static final String GONE = "203.0.113.77";

  @TempDir Path folder;

  private static SwarmState state(String advertised, String listen, @Nullable String dataPath) {
    return new SwarmState(
        new ClusterId("c"),
        new NodeId("n"),
        NodeRole.WORKER,
        false,
        advertised,
        listen + ":2377",
        2377,
        2378,
        7946,
        List.of(),
        dataPath);
  }

  private static SwarmState followed(OwnAddress own, SwarmState state) throws IOException {
    return own.withReplacements(state, Duration.ofHours(1), Optional::empty);
  }

  @Test
  void theAddressOfANatRouterIsNotMissing() {
    OwnAddress own = new OwnAddress(folder);
    SwarmState state = state(GONE, "0.0.0.0", GONE);
    own.recordLocalAddresses(state);
    assertThat(own.problem(state)).isEmpty();
  }

  @Test
  void theAddressOfAnEarlierReleaseIsFixed() throws IOException {
    Files.writeString(folder.resolve("address.seen"), GONE);
    SwarmState state = state(GONE, "0.0.0.0", null);
    new OwnAddress(folder).recordLocalAddresses(state);
    OwnAddress own = new OwnAddress(folder);
    assertThat(own.problem(state).orElseThrow())
        .startsWith("advertised address " + GONE + " is not on this host")
        .contains("skep move ADDRESS")
        .doesNotContain("waits");
    assertThat(followed(own, state)).isEqualTo(state);
  }

  @Test
  void sourcesAndManagersAreStored() throws IOException {
    OwnAddress first = new OwnAddress(folder);
    first.recordSources(Map.of(AddressUse.DATA_PATH, AddressSource.ofInterfaceOrFixed("none0")));
    first.setGivenManagers(List.of("10.0.0.1:2377"));
    OwnAddress own = new OwnAddress(folder);
    assertThat(own.givenManagers()).containsExactly("10.0.0.1:2377");
    assertThat(own.problem(state("127.0.0.1", "0.0.0.0", GONE)).orElseThrow())
        .contains("data path address " + GONE, "waits for an address on none0", "--data-path-addr");
  }

  @Test
  void aDamagedFileMakesTheAddressesFixed() throws IOException {
    for (String content :
        List.of("", "{", "{}", "null", "{\"sources\":{\"ADVERTISED\":{}},\"managers\":[]}")) {
      Files.writeString(folder.resolve("addresses.json"), content);
      assertThat(new OwnAddress(folder).problem(state(GONE, "0.0.0.0", null)))
          .as(content)
          .isEmpty();
    }
  }

  /** The node listened on loopback instead, and said nothing. */
  @Test
  void aMissingListenAddressIsReportedAndMoved() throws AdvertiseAddress.InvalidAddressException {
    OwnAddress own = new OwnAddress(folder);
    SwarmState state = state("127.0.0.1", GONE, null);
    assertThat(own.problem(state).orElseThrow()).startsWith("listen address " + GONE);
    assertThat(own.problem(AddressMove.of("127.0.0.1", null).applyTo(state))).isEmpty();
  }

  @Test
  void addressesThatEqualTheAdvertisedOneMoveWithIt()
      throws AdvertiseAddress.InvalidAddressException {
    AddressMove move = AddressMove.of("lo", null);
    SwarmState moved = move.applyTo(state(GONE, GONE, GONE));
    assertThat(moved).isEqualTo(state("127.0.0.1", "127.0.0.1", "127.0.0.1"));
    assertThat(move.sources(moved).values())
        .hasSize(3)
        .containsOnly(AddressSource.ofInterfaceOrFixed("lo"));

    SwarmState apart = move.applyTo(state(GONE, "0.0.0.0", "127.0.0.7"));
    assertThat(apart).isEqualTo(state("127.0.0.1", "0.0.0.0", "127.0.0.7"));
    assertThat(move.sources(apart)).containsOnlyKeys(AddressUse.ADVERTISED);
  }

  @Test
  void whatIsNoAddressIsRefused() {
    for (String bad : List.of("none0", "0.0.0.0", "::", "10.0.0.256")) {
      assertThatThrownBy(() -> AddressMove.of(bad, null))
          .hasMessageContaining(bad + " (expected: ");
    }
  }
}
