package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.KernelReading.TablePlace;
import java.util.List;

/** Scripts that remove Skep's settings from the kernel. They ignore what is not there. */
final class Removal {
  private Removal() {}

  /** Everything of the routing mesh but its device. */
  static String mesh() {
    StringBuilder script = new StringBuilder();
    script.append(quiet("nft delete table " + Mesh.TABLE));
    script.append(quiet("nft delete table " + Mesh.REPLIES_TABLE));
    for (String version : List.of("-4", "-6")) {
      script.append(quiet("ip %s rule del pref 100 %s".formatted(version, Alignment.MARKED)));
      script.append(quiet("ip %s route flush table %d".formatted(version, Alignment.REPLY_ROUTES)));
    }
    script.append(MeshPassages.removal("iptables")).append(MeshPassages.removal("ip6tables"));
    return script.toString();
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
