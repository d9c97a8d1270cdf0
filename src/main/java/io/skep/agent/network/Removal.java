package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.KernelReading.TablePlace;

/** Scripts that remove Skep's settings from the kernel. They ignore what is not there. */
final class Removal {
  /** The one rule for replies that earlier releases have. */
  static final String EARLIER_RULE = "fwmark 0x10000/0x10000 lookup " + Alignment.REPLY_ROUTES;

  private Removal() {}

  /** Everything of the routing mesh but its device. */
  static String mesh() {
    return MeshIpv6.removal() // Forwarding ends before the table that confines it.
        + quiet("nft delete table " + Mesh.TABLE)
        + ReplyRoutes.removal("-4")
        + ReplyRoutes.removal("-6")
        + earlierRules()
        + earlierTables()
        + MeshPassages.removal();
  }

  /** The rules that lead replies the way of earlier releases. */
  static String earlierRules() {
    return quiet("ip -4 rule del pref 100 " + EARLIER_RULE)
        + quiet("ip -6 rule del pref 100 " + EARLIER_RULE);
  }

  /** The rest of that way. Its table clears the marks of replies until the mesh's own one does. */
  static String earlierTables() {
    return quiet("nft delete table " + Mesh.REPLIES_TABLE)
        + quiet("ip -6 route flush table " + Alignment.REPLY_ROUTES)
        + quiet("ip -4 route flush table " + Alignment.REPLY_ROUTES);
  }

  /** The name server's address and the passage to it. */
  static String names() {
    StringBuilder script = new StringBuilder();
    script.append(quiet("ip addr del " + OverlayNames.NAME_SERVER + "/32 dev lo"));
    script.append(
        """
        iptables -w -S INPUT 2>/dev/null | grep -e '--comment %s' | sed 's/^-A/-D/' |
          while read -r rule; do iptables -w $rule; done
        """
            .formatted(Alignment.COMMENT));
    return script.toString();
  }

  /** A table in a container. */
  static String table(TablePlace place) {
    return quiet(place.in("nft delete table " + place.table()));
  }

  private static String quiet(String command) {
    return command + " 2>/dev/null\n";
  }
}
