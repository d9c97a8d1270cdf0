package io.skep.agent.network.datapath;

import io.skep.agent.engine.HostSysctls;
import io.skep.agent.netlink.ContainerSockets;
import java.io.IOException;
import java.util.List;

/**
 * Extends the conntrack timeout of half-closed TCP connections, so that NAT still works for a
 * client that waits long for a response. The default is a minute, against five days for open ones.
 */
final class HalfClosedTimeout {
  private static final String SYSCTL =
      "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait";
  private static final String DEFAULT_SECONDS = "60";
  private static final String EXTENDED_SECONDS = "432000";

  /** A policy named "patient" for the routing mesh, as Skep must not change the host's sysctl. */
  private static final String POLICY =
      "ct timeout patient { protocol tcp; l3proto ip; policy = { close_wait: %s }; }\n"
          .formatted(EXTENDED_SECONDS);

  private static final boolean HAS_POLICIES = hasPolicies();

  private HalfClosedTimeout() {}

  /** Sets the sysctl in a process's network namespace, unless somebody has changed it there. */
  static void extendIn(long pid) throws IOException {
    if (ContainerSockets.open(pid, () -> HostSysctls.value(SYSCTL)).equals(DEFAULT_SECONDS)) {
      new Sysctl(SYSCTL, EXTENDED_SECONDS).writeInNamespaceOf(pid);
    }
  }

  /** The policy's nftables declaration; empty if the kernel has no timeout policies. */
  static String declaration() {
    return HAS_POLICIES ? POLICY : "";
  }

  /** The rules that assign the policy to a new connection. */
  static List<String> rules() {
    return HAS_POLICIES ? List.of("meta l4proto tcp ct timeout set \"patient\"") : List.of();
  }

  private static boolean hasPolicies() {
    try {
      return Shell.run("nft -c -f - <<'END'\ntable inet skep_needs {\n" + POLICY + "}\nEND\n")
          .errors()
          .isEmpty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
