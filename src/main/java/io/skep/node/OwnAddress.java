package io.skep.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the address that this node advertises still belongs to this host. Behind NAT the host
 * never has that address, so only an address that was seen here before is reported as missing.
 */
public final class OwnAddress {
  private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);

  /** The file with the advertised address that was last seen on this host. */
  private static final String SEEN = "address.seen";

  /** The file that exists until the managers know about a new address. */
  private static final String MOVED = "address.moved";

  private final Path folder;

  public OwnAddress(Path swarm) {
    this.folder = swarm;
  }

  /** Whether this host has the address; always true for loopback addresses. */
  public static boolean isHere(String address) {
    try {
      InetAddress own = InetAddress.getByName(address);
      return own.isAnyLocalAddress()
          || own.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(own) != null;
    } catch (SocketException | UnknownHostException unknown) {
      return false;
    }
  }

  /** Records the advertised address, if this host has it. */
  public void note(SwarmState state) {
    try {
      Path seen = folder.resolve(SEEN);
      if (isHere(state.advertiseAddress()) && !isNoted(state)) {
        Files.writeString(seen, state.advertiseAddress());
      }
    } catch (IOException e) {
      LOG.warn("could not record this node's address", e);
    }
  }

  private boolean isNoted(SwarmState state) throws IOException {
    Path seen = folder.resolve(SEEN);
    return Files.exists(seen) && Files.readString(seen).equals(state.advertiseAddress());
  }

  /** An error message with a remedy; empty if the address is not missing. */
  public Optional<String> trouble(SwarmState state) {
    try {
      return isHere(state.advertiseAddress()) || !isNoted(state)
          ? Optional.empty()
          : Optional.of(
              "advertised address "
                  + state.advertiseAddress()
                  + " is not on this host, so no other node reaches it: run \"skep move ADDRESS\""
                  + " here, with the address that the host has now");
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** Records that the managers must be informed about a new address, even after a restart. */
  public void moved() throws IOException {
    Files.writeString(folder.resolve(MOVED), "");
  }

  public boolean isToBeTold() {
    return Files.exists(folder.resolve(MOVED));
  }

  public void told() {
    try {
      Files.deleteIfExists(folder.resolve(MOVED));
    } catch (IOException e) {
      LOG.warn("this node's address will be reported to the managers again", e);
    }
  }
}
