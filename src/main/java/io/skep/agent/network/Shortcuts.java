package io.skep.agent.network;

import io.skep.agent.netlink.Links;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the nftables "shortcuts" that forward overlay frames past the host's firewall.
 *
 * <p>The engine makes bridges pass the frames that arrive at their ports through iptables, which is
 * slow. Frames sent through the bridge's own device skip that, so a rule on each port forwards
 * frames to that device, or straight to the port where their receiver was just seen. A port without
 * a rule, such as that of a new container, still works.
 *
 * <p>The same table has guard chains, which drop whatever a bridge would deliver to the host
 * itself. Not thread-safe.
 */
final class Shortcuts {
  private static final Logger LOG = LoggerFactory.getLogger(Shortcuts.class);

  private static final String TABLE = "table netdev skep_overlays";

  /** Omits the elements of sets, which change with the traffic. */
  private static final String LIST = "nft --terse list " + TABLE;

  /** A port may vanish between listing the bridges and writing their rules. */
  private static final int TRIES = 3;

  /** The chains last requested; null at first, as an earlier daemon may have left any. */
  private @Nullable String written;

  /** The chains that the kernel last accepted: only the guards if it rejected the others. */
  private String held = "";

  /** The accepted chains as {@code nft} lists them; empty until a comparison is needed. */
  private String listed = "";

  private boolean suspect;
  private boolean warned;

  /** Records that somebody else has changed nftables rules on this host, perhaps these. */
  void suspect() {
    suspect = true;
  }

  /**
   * Writes the rules for the current ports, and returns whether somebody else had changed them.
   *
   * @param addresses the addresses of this node's containers, by network ID
   * @param read whether to check for changes by others
   */
  boolean align(Gateways gateways, Map<String, Set<String>> addresses, boolean read)
      throws IOException, InterruptedException {
    String wanted = ShortcutRules.all(gateways, addresses, host(gateways));
    boolean changed = false;
    if (read && suspect && wanted.equals(written) && !held.isEmpty()) {
      changed = isChanged();
      suspect = false;
    }
    for (int tried = 1; changed || !wanted.equals(written); tried++) {
      String errors = write(wanted);
      String next =
          errors.isEmpty() ? wanted : ShortcutRules.all(gateways, addresses, host(gateways));
      if (next.equals(wanted) || tried == TRIES) {
        boolean refused = !errors.isEmpty() && !wanted.isEmpty();
        report(refused ? errors + write(ShortcutRules.guards(gateways, host(gateways))) : "");
        written = wanted;
        suspect = false;
        break;
      }
      wanted = next;
    }
    return changed;
  }

  /** Creates the reference listing lazily, as most tables are replaced before any comparison. */
  private boolean isChanged() throws InterruptedException {
    String present = Shell.run(LIST).text();
    if (listed.isEmpty() && write(held).isEmpty()) {
      listed = Shell.run(LIST).text();
    }
    return !present.equals(listed);
  }

  private static Links host(Gateways gateways) throws IOException {
    return gateways.networks().isEmpty() ? Links.NONE : Links.read(0);
  }

  /** Atomically replaces the table, and returns the errors. */
  private String write(String chains) throws InterruptedException {
    String table = chains.isEmpty() ? "" : TABLE + " {\n" + chains + "}\n";
    String errors =
        Shell.run("exec nft -f - <<'END'\n%s\ndelete %1$s\n%sEND\n".formatted(TABLE, table))
            .errors();
    held = errors.isEmpty() ? chains : "";
    listed = "";
    return errors;
  }

  private void report(String errors) {
    if (!errors.isEmpty() && !warned) {
      LOG.warn(
          "overlay traffic passes the host's firewall, and virtual IPs do not work in a container's"
              + " first moment; the kernel needs the module nft_fwd_netdev (nft says: {})",
          errors.lines().findFirst().orElse(""));
    }
    warned = !errors.isEmpty();
  }
}
