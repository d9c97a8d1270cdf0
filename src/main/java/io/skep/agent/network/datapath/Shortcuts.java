package io.skep.agent.network.datapath;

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
 * <p>Docker makes bridges pass the frames that arrive at their ports through iptables, which is
 * slow. Frames sent through the bridge's own device skip that, so a rule on each port forwards
 * frames to that device, or straight to the port where their receiver was just seen. A port without
 * a rule, such as that of a new container, still works.
 *
 * <p>The same table has guard chains, which drop whatever a bridge would deliver to the host
 * itself. Not thread-safe.
 */
public final class Shortcuts {
  private static final Logger LOG = LoggerFactory.getLogger(Shortcuts.class);
  private static final String TABLE = "table netdev skep_overlays";

  /** Omits the elements of sets, which change with the traffic. */
  private static final String LIST_COMMAND = "nft --terse list " + TABLE;

  /** A port may vanish between listing the bridges and writing their rules. */
  private static final int MAX_ATTEMPTS = 3;

  /** The chains last requested; null at first, when an earlier Skep process may have left any. */
  private @Nullable String requested;

  /** The chains that the kernel last accepted: only the guards if it rejected the others. */
  private String accepted = "";

  /** The accepted chains as {@code nft} lists them; empty until a comparison is needed. */
  private String referenceListing = "";

  private boolean possiblyChanged;
  private boolean warned;

  /** Records that somebody else has changed nftables rules on this host, perhaps these. */
  void markPossiblyChanged() {
    possiblyChanged = true;
  }

  /**
   * Writes the rules for this node's container addresses, given by network ID. Returns whether
   * somebody else had changed the rules, which is checked only if {@code detectChanges} is set.
   */
  public boolean reconcile(
      Gateways gateways, Map<String, Set<String>> addresses, boolean detectChanges)
      throws IOException, InterruptedException {
    String desired = ShortcutRules.allChains(gateways, addresses, hostLinks(gateways));
    boolean changed = false;
    if (detectChanges && possiblyChanged && desired.equals(requested) && !accepted.isEmpty()) {
      changed = isChanged();
      possiblyChanged = false;
    }
    // If the write fails and the links have changed, retry; otherwise fall back to the guards.
    for (int attempt = 1; changed || !desired.equals(requested); attempt++) {
      String errors = write(desired);
      String next =
          errors.isEmpty()
              ? desired
              : ShortcutRules.allChains(gateways, addresses, hostLinks(gateways));
      if (next.equals(desired) || attempt == MAX_ATTEMPTS) {
        boolean rejected = !errors.isEmpty() && !desired.isEmpty();
        warnOnce(
            rejected
                ? errors + write(ShortcutRules.guardChains(gateways, hostLinks(gateways)))
                : "");
        requested = desired;
        possiblyChanged = false;
        break;
      }
      desired = next;
    }
    return changed;
  }

  /** Creates the reference listing lazily, as most tables are replaced before any comparison. */
  private boolean isChanged() throws InterruptedException {
    String actual = Shell.run(LIST_COMMAND).text();
    if (referenceListing.isEmpty() && write(accepted).isEmpty()) {
      referenceListing = Shell.run(LIST_COMMAND).text();
    }
    return !actual.equals(referenceListing);
  }

  private static Links hostLinks(Gateways gateways) throws IOException {
    return gateways.networks().isEmpty() ? Links.NONE : Links.read(0); // 0: the host's namespace
  }

  /** Atomically replaces the table, and returns the errors. */
  private String write(String chains) throws InterruptedException {
    String table = chains.isEmpty() ? "" : TABLE + " {\n" + chains + "}\n";
    String errors =
        Shell.run("exec nft -f - <<'END'\n%s\ndelete %1$s\n%sEND\n".formatted(TABLE, table))
            .errors();
    accepted = errors.isEmpty() ? chains : "";
    referenceListing = "";
    return errors;
  }

  private void warnOnce(String errors) {
    if (!errors.isEmpty() && !warned) {
      LOG.warn(
          "overlay traffic passes the host's firewall, and virtual IPs do not work in a container's"
              + " first moment; the kernel needs the module nft_fwd_netdev (nft says: {})",
          errors.lines().findFirst().orElse(""));
    }
    warned = !errors.isEmpty();
  }
}
