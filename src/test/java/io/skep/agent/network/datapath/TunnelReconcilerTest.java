package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.NetworkUpdate.Peer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** WireGuard's device is changed only where it differs. */
final class TunnelReconcilerTest {
  private static final TunnelKeys KEYS = new TunnelKeys("own-secret", "own", "");
  private static final Peer SELF = peer(1, "192.0.2.1", "own");
  private static final Peer OTHER = peer(2, "192.0.2.2", "other");

  private static Peer peer(int number, String address, String key) {
    return new Peer("n" + number, "host" + number, address, number, false, key);
  }

  private static Tunnel with(Peer... others) {
    return Tunnel.of(List.of(others), SELF, 4789, 1420, false);
  }

  private static List<String> reading(String... peers) {
    return ("own-secret\town\t4790\toff\n" + String.join("", peers)).lines().toList();
  }

  private static String connected(String key, String endpoint, String inside) {
    return key + "\t(none)\t" + endpoint + "\t" + inside + "\t0\t0\t0\toff\n";
  }

  private static List<String> commands(List<String> is, Tunnel wanted, Tunnel before) {
    return TunnelReconciler.repairCommands(is, wanted, before, KEYS).stream()
        .map(RepairCommand::command)
        .toList();
  }

  @Test
  void aTunnelThatIsAsWantedStaysUntouched() {
    Tunnel tunnel = with(SELF, OTHER);
    List<String> is = reading(connected("other", "192.0.2.2:4790", "169.254.128.2/32"));
    assertThat(commands(is, tunnel, tunnel)).isEmpty();
  }

  /** WireGuard itself follows a node whose NAT changes the address. That is nobody's mistake. */
  @Test
  void aNodeMaySendFromAnotherAddressThanItsOwn() {
    Tunnel tunnel = with(OTHER);
    List<String> is = reading(connected("other", "198.51.100.7:61234", "169.254.128.2/32"));
    assertThat(commands(is, tunnel, tunnel)).isEmpty();
  }

  @Test
  void aNodeWithANewAddressOrKeyIsFoundAgain() {
    List<String> is = reading(connected("other", "192.0.2.2:4790", "169.254.128.2/32"));
    assertThat(commands(is, with(peer(2, "2001:db8::2", "other")), with(OTHER)))
        .containsExactly(
            "wg set skepwg peer other allowed-ips 169.254.128.2/32 endpoint [2001:db8::2]:4790"
                + " persistent-keepalive off");
    assertThat(commands(is, with(peer(2, "192.0.2.2", "newer")), with(OTHER)))
        .containsExactly(
            "wg set skepwg peer other remove",
            "wg set skepwg peer newer allowed-ips 169.254.128.2/32 endpoint 192.0.2.2:4790"
                + " persistent-keepalive off");
  }

  @Test
  void nodesThatCannotEncryptAreLeftOut() {
    assertThat(with(SELF, OTHER, peer(3, "192.0.2.3", "")).remotes()).containsOnlyKeys("other");
  }

  @Test
  void keysKeepTheirSecret() {
    assertThat(KEYS.toString()).doesNotContain("own-secret");
  }
}
