package io.skep.agent.network;

import io.skep.agent.netlink.Links;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the packets of overlay networks past the host's firewall. The engine makes every bridge
 * show the frames that arrive at its ports to that firewall, which slows them. Frames that are sent
 * through the bridge's own device are not shown, so a rule on each port puts them there, or
 * straight to the port that has just been heard from their receiver. A port without a rule, as that
 * of a container that has just started, works all the same.
 *
 * <p>The same table drops whatever a bridge would hand to the host itself. Not thread-safe.
 */
final class Shortcuts {
  private static final Logger LOG = LoggerFactory.getLogger(Shortcuts.class);

  private static final String TABLE = "table netdev skep_overlays";

  /** Without the elements of sets, which change with the traffic. */
  private static final String LIST = "nft --terse list " + TABLE;

  /** A port may vanish between the look at the bridges and the rules for them. */
  private static final int TRIES = 3;

  private final Shell shell = new Shell();

  /** The table as it was written; null at first, as an earlier run may have left any. */
  private @Nullable String written;

  /** The chains that the kernel has taken last: only the guards if it refuses the others. */
  private String held = "";

  /** The same as {@code nft} lists it; empty until somebody else has changed rules. */
  private String listed = "";

  private boolean suspect;
  private boolean warned;

  /** Somebody else has changed rules of this host, perhaps these. */
  void suspect() {
    suspect = true;
  }

  /**
   * Makes the kernel hold the rules for the present ports.
   *
   * @param addresses those of the containers on this node, by network
   * @param read whether to look for changes of others
   * @return whether somebody else had changed them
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

  /** Most tables are replaced before anybody asks, so the listing to compare with is made here. */
  private boolean isChanged() throws InterruptedException {
    String present = shell.run(LIST).text();
    if (listed.isEmpty() && write(held).isEmpty()) {
      listed = shell.run(LIST).text();
    }
    return !present.equals(listed);
  }

  private static Links host(Gateways gateways) throws IOException {
    return gateways.networks().isEmpty() ? Links.NONE : Links.read(0);
  }

  /** Replaces the table in one step, and returns the errors. */
  private String write(String chains) throws InterruptedException {
    String table = chains.isEmpty() ? "" : TABLE + " {\n" + chains + "}\n";
    String errors =
        shell
            .run("exec nft -f - <<'END'\n%s\ndelete %1$s\n%sEND\n".formatted(TABLE, table))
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
