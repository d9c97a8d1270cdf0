package io.skep.agent.network;

import io.skep.agent.engine.HostParameters;
import io.skep.agent.netlink.ContainerSockets;
import java.io.IOException;
import java.util.List;

/**
 * Keeps the translation of a connection whose client has closed its half and waits for the answer.
 * The kernel forgets it after a minute of silence, and an open one after five days.
 */
final class HalfClosed {
  private static final String FILE = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait";
  private static final String USUAL = "60";
  private static final String SECONDS = "432000";

  /** The host's parameter is not Skep's, so the connections of the mesh get a policy. */
  private static final String POLICY =
      "ct timeout patient { protocol tcp; l3proto ip; policy = { close_wait: %s }; }\n"
          .formatted(SECONDS);

  private static final boolean HAS_POLICIES = hasPolicies();

  private HalfClosed() {}

  /** Does it in the network namespace of a process, unless that has a time of its own. */
  static void keepIn(long pid) throws IOException {
    if (ContainerSockets.open(pid, () -> HostParameters.value(FILE)).equals(USUAL)) {
      new KernelSetting(FILE, SECONDS).writeIn(pid);
    }
  }

  /** The policy for a table; empty if the kernel is built without them. */
  static String declared() {
    return HAS_POLICIES ? POLICY : "";
  }

  /** The rules that give it to a new connection. */
  static List<String> rules() {
    return HAS_POLICIES ? List.of("meta l4proto tcp ct timeout set \"patient\"") : List.of();
  }

  private static boolean hasPolicies() {
    try {
      return new Shell()
          .run("nft -c -f - <<'END'\ntable inet skep_needs {\n" + POLICY + "}\nEND\n")
          .errors()
          .isEmpty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
