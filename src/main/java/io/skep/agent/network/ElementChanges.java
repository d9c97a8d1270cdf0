package io.skep.agent.network;

import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Atomically updates the set and map elements of a {@link VirtualIps} nftables table over netlink.
 * A changed task affects every container of its networks, and {@code nft} takes 20 ms or more each.
 */
final class ElementChanges {
  private static final Logger LOG = LoggerFactory.getLogger(ElementChanges.class);

  /** More elements would not fit into the socket's buffer, or into an attribute. */
  private static final int MOST = 400;

  // From linux/netlink.h, netfilter.h, netfilter/nfnetlink.h and netfilter/nf_tables.h.
  private static final int BEGIN = 16;
  private static final int END = 17;
  private static final byte NFTABLES = 10;
  private static final byte INET = 1;
  private static final int NFT_MSG_NEWSETELEM = 12;
  private static final int NFT_MSG_DELSETELEM = 14;
  private static final int ADD = NFTABLES << 8 | NFT_MSG_NEWSETELEM;
  private static final int DELETE = NFTABLES << 8 | NFT_MSG_DELSETELEM;
  private static final int CREATE = 0x400;
  private static final int TABLE = 1;
  private static final int SET = 2;
  private static final int ELEMENTS = 3;
  private static final int ELEMENT = 1;
  private static final int KEY = 1;
  private static final int DATA = 2;
  private static final int VALUE = 1;
  private static final int VERDICT = 2;
  private static final int CODE = 1;
  private static final int CHAIN = 2;
  private static final int GOTO = -4;

  private final NetlinkRequest request = new NetlinkRequest();
  private int count;

  private ElementChanges() {}

  /** Returns empty if there are too many changes, or the tables differ in more than elements. */
  static Optional<ElementChanges> between(Ruleset before, Ruleset now) {
    if (!now.table().equals(VirtualIps.TABLE)
        || !before.declared().equals(now.declared())
        || !before.hooks().equals(now.hooks())
        || !before.chains().equals(now.chains())) {
      return Optional.empty();
    }
    ElementChanges changes = new ElementChanges();
    byte[] batch = {0, 0, 0, NFTABLES};
    changes.request.message(BEGIN, 0, batch);
    for (String set : Ruleset.both(before.elements(), now.elements())) {
      Map<String, String> old = before.elements().getOrDefault(set, Ruleset.EMPTY);
      Map<String, String> fresh = now.elements().getOrDefault(set, Ruleset.EMPTY);
      changes.edit(DELETE, set, Ruleset.without(old, fresh));
      changes.edit(ADD, set, Ruleset.without(fresh, old));
    }
    changes.request.message(END, 0, batch);
    return changes.count > MOST ? Optional.empty() : Optional.of(changes);
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Applies the changes in the network namespace of a process; returns whether that succeeded. */
  boolean write(long pid) {
    try (Netlink kernel = Netlink.open(pid, Netlink.NETFILTER)) {
      kernel.ask(request, none -> {});
      return true;
    } catch (IOException e) {
      LOG.debug("cannot change elements beside process {}", pid, e);
      return false;
    }
  }

  private void edit(int verb, String set, Map<String, String> elements) {
    count += elements.size();
    if (!elements.isEmpty() && count <= MOST) {
      request
          .message(verb, verb == ADD ? CREATE : 0, new byte[] {INET, 0, 0, 0})
          .attribute(TABLE, VirtualIps.TABLE.substring("inet ".length()))
          .attribute(SET, set)
          .nested(
              ELEMENTS,
              () -> elements.forEach((key, value) -> element(key, verb == ADD ? value : "")));
    }
  }

  private void element(String key, String value) {
    request.nested(
        ELEMENT,
        () -> {
          request.nested(KEY, () -> request.attribute(VALUE, bytes(key)));
          if (value.startsWith("goto ")) {
            request.nested(DATA, () -> request.nested(VERDICT, () -> verdict(value)));
          } else if (!value.isEmpty()) {
            request.nested(DATA, () -> request.attribute(VALUE, bytes(value)));
          }
        });
  }

  private void verdict(String text) {
    request
        .attribute(CODE, ByteBuffer.allocate(Integer.BYTES).putInt(GOTO).array())
        .attribute(CHAIN, text.substring("goto ".length()));
  }

  /** Encodes an address, or a concatenation {@code ADDRESS . MARK}. */
  private static byte[] bytes(String text) {
    String[] parts = text.split(" \\. ", -1);
    byte[] address = InetAddress.ofLiteral(parts[0]).getAddress();
    return parts.length == 1
        ? address
        : ByteBuffer.allocate(address.length + Integer.BYTES)
            .order(ByteOrder.nativeOrder())
            .put(address)
            .putInt(Integer.parseInt(parts[1]))
            .array();
  }
}
