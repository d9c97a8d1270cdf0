package io.skep.agent.network.datapath;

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
 * Atomically updates the set and map elements of the nftables table for virtual IPs. Uses netlink,
 * as a task change affects all containers of its networks and {@code nft} takes 20+ ms for each.
 */
final class ElementChanges {
  private static final Logger LOG = LoggerFactory.getLogger(ElementChanges.class);

  /** More elements would not fit into the socket's buffer, or into an attribute. */
  private static final int MAX_ELEMENTS = 400;

  // From linux/netlink.h, netfilter.h, netfilter/nfnetlink.h and netfilter/nf_tables.h.
  private static final int NFNL_MSG_BATCH_BEGIN = 16;
  private static final int NFNL_MSG_BATCH_END = 17;
  private static final byte NFNL_SUBSYS_NFTABLES = 10;
  private static final byte NFPROTO_INET = 1;
  private static final int NFT_MSG_NEWSETELEM = 12;
  private static final int NFT_MSG_DELSETELEM = 14;
  private static final int TYPE_NEWSETELEM = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWSETELEM;
  private static final int TYPE_DELSETELEM = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_DELSETELEM;
  private static final int NLM_F_CREATE = 0x400;
  private static final int NFTA_SET_ELEM_LIST_TABLE = 1;
  private static final int NFTA_SET_ELEM_LIST_SET = 2;
  private static final int NFTA_SET_ELEM_LIST_ELEMENTS = 3;
  private static final int NFTA_LIST_ELEM = 1;
  private static final int NFTA_SET_ELEM_KEY = 1;
  private static final int NFTA_SET_ELEM_DATA = 2;
  private static final int NFTA_DATA_VALUE = 1;
  private static final int NFTA_DATA_VERDICT = 2;
  private static final int NFTA_VERDICT_CODE = 1;
  private static final int NFTA_VERDICT_CHAIN = 2;
  private static final int NFT_GOTO = -4;

  private final NetlinkRequest request = new NetlinkRequest();
  private int count;

  private ElementChanges() {}

  /** Returns empty if there are too many changes, or the tables differ in more than elements. */
  static Optional<ElementChanges> between(Ruleset before, Ruleset after) {
    if (!after.table().equals(VirtualIps.TABLE)
        || !before.declarations().equals(after.declarations())
        || !before.baseChains().equals(after.baseChains())
        || !before.chains().equals(after.chains())) {
      return Optional.empty();
    }
    ElementChanges changes = new ElementChanges();
    byte[] batchHeader = {0, 0, 0, NFNL_SUBSYS_NFTABLES};
    changes.request.message(NFNL_MSG_BATCH_BEGIN, 0, batchHeader);
    for (String set : Ruleset.allKeys(before.elements(), after.elements())) {
      Map<String, String> old = before.elements().getOrDefault(set, Ruleset.NO_ELEMENTS);
      Map<String, String> updated = after.elements().getOrDefault(set, Ruleset.NO_ELEMENTS);
      changes.addMessage(TYPE_DELSETELEM, set, Ruleset.without(old, updated));
      changes.addMessage(TYPE_NEWSETELEM, set, Ruleset.without(updated, old));
    }
    changes.request.message(NFNL_MSG_BATCH_END, 0, batchHeader);
    return changes.count > MAX_ELEMENTS ? Optional.empty() : Optional.of(changes);
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Applies the changes in the network namespace of a process; returns whether that succeeded. */
  boolean write(long pid) {
    try (Netlink kernel = Netlink.open(pid, Netlink.NETLINK_NETFILTER)) {
      kernel.query(request, none -> {});
      return true;
    } catch (IOException e) {
      LOG.debug("cannot change elements in the namespace of process {}", pid, e);
      return false;
    }
  }

  private void addMessage(int type, String set, Map<String, String> elements) {
    count += elements.size();
    if (!elements.isEmpty() && count <= MAX_ELEMENTS) {
      request
          .message(
              type, type == TYPE_NEWSETELEM ? NLM_F_CREATE : 0, new byte[] {NFPROTO_INET, 0, 0, 0})
          .attribute(NFTA_SET_ELEM_LIST_TABLE, VirtualIps.TABLE.substring("inet ".length()))
          .attribute(NFTA_SET_ELEM_LIST_SET, set)
          .nested(
              NFTA_SET_ELEM_LIST_ELEMENTS,
              () ->
                  elements.forEach(
                      (key, value) -> addElement(key, type == TYPE_NEWSETELEM ? value : "")));
    }
  }

  private void addElement(String key, String value) {
    request.nested(
        NFTA_LIST_ELEM,
        () -> {
          request.nested(NFTA_SET_ELEM_KEY, () -> request.attribute(NFTA_DATA_VALUE, encode(key)));
          if (value.startsWith("goto ")) {
            request.nested(
                NFTA_SET_ELEM_DATA, () -> request.nested(NFTA_DATA_VERDICT, () -> addGoto(value)));
          } else if (!value.isEmpty()) {
            request.nested(
                NFTA_SET_ELEM_DATA, () -> request.attribute(NFTA_DATA_VALUE, encode(value)));
          }
        });
  }

  private void addGoto(String text) {
    request
        .attribute(NFTA_VERDICT_CODE, ByteBuffer.allocate(Integer.BYTES).putInt(NFT_GOTO).array())
        .attribute(NFTA_VERDICT_CHAIN, text.substring("goto ".length()));
  }

  /** Encodes an IP address, or one joined with a packet mark: {@code ADDRESS . MARK}. */
  private static byte[] encode(String text) {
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
