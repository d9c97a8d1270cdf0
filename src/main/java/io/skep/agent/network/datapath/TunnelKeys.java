package io.skep.agent.network.datapath;

import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Netlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * This node's WireGuard key pair, in base64. The private key exists only in the kernel and in this
 * process. It lives as long as the device, so that connections survive a restart of the daemon.
 * WireGuard itself rotates session keys every two minutes. If the node cannot encrypt, both keys
 * are empty and {@code unavailableReason} says why; otherwise that is empty.
 */
public record TunnelKeys(String privateKey, String publicKey, String unavailableReason) {
  private static final String NO_DEVICE =
      "this node lacks WireGuard in its kernel, or wireguard-go and /dev/net/tun";
  private static final int KEY_BYTES = 32;

  private static final String READ_KEYS_SCRIPT =
      """
      key=$(wg show DEVICE private-key 2>/dev/null)
      [ -n "$key" ] && [ "$key" != '(none)' ] || key=$(wg genkey)
      echo "$key"
      echo "$key" | wg pubkey
      """
          .replace("DEVICE", Tunnel.DEVICE);

  /** Reads the keys of the existing device, or generates new ones. */
  public static TunnelKeys find() {
    if (!Requirements.isInstalled("wg")) {
      return unavailable("this node lacks the program wg (Debian: wireguard-tools)");
    }
    try (Netlink kernel = Netlink.open(0, Netlink.NETLINK_ROUTE)) { // 0: this namespace
      if (Links.read(kernel).named(Tunnel.DEVICE).isEmpty()) {
        return canCreateDevice(kernel) ? generate() : unavailable(NO_DEVICE);
      }
      List<String> keys = Shell.run(READ_KEYS_SCRIPT).text().lines().toList();
      return keys.size() == 2
          ? new TunnelKeys(keys.getFirst(), keys.getLast(), "")
          : unavailable(NO_DEVICE);
    } catch (IOException e) {
      return unavailable("this node cannot look for WireGuard: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return unavailable("this node is being stopped");
    }
  }

  /** Generates keys in Java, because running {@code wg} would delay a join. */
  public static TunnelKeys generate() {
    try {
      KeyPair pair = KeyPairGenerator.getInstance("X25519").generateKeyPair();
      return new TunnelKeys(rawBase64(pair.getPrivate()), rawBase64(pair.getPublic()), "");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("X25519 is not available in this JDK", e);
    }
  }

  /** Returns the raw key in base64. Both encodings of RFC 8410 end with it. */
  private static String rawBase64(Key key) {
    byte[] encoded = key.getEncoded();
    return Base64.getEncoder()
        .encodeToString(Arrays.copyOfRange(encoded, encoded.length - KEY_BYTES, encoded.length));
  }

  private static boolean canCreateDevice(Netlink kernel) throws IOException {
    if (TunnelReconciler.tryAddKernelDevice(kernel)) {
      kernel.remove(LinkChanges.delete(Links.index(kernel, Tunnel.DEVICE)));
      return true;
    }
    return Requirements.isInstalled("wireguard-go") && Files.exists(Path.of("/dev/net/tun"));
  }

  private static TunnelKeys unavailable(String unavailableReason) {
    return new TunnelKeys("", "", unavailableReason);
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "TunnelKeys[open=" + publicKey + ", missing=" + unavailableReason + "]";
  }
}
