package io.skep.compose;

/** Warns of Compose setups that need the host to be on their network, as it is with a bridge. */
final class HostWarnings {
  private HostWarnings() {}

  /** Warns an overlay-only service with NET_ADMIN that its default route is not on eth0. */
  static void checkDefaultRoute(Value service) {
    Value added = service.get("cap_add");
    if (service.get("privileged").flag()) {
      service.get("privileged").report(KnownDifference.DEFAULT_ROUTE);
    } else if (Security.capabilities(added).stream()
        .anyMatch(it -> it.matches("ALL|CAP_NET_ADMIN"))) {
      added.report(KnownDifference.DEFAULT_ROUTE);
    }
  }

  /** Warns of a docker.sock mount in host mode: a proxy there cannot reach overlay addresses. */
  static void checkHostNetwork(Value service) {
    if (service.get("volumes").items().stream()
        .anyMatch(mount -> mount.get("source").text().endsWith("/docker.sock"))) {
      service.get("network_mode").report(KnownDifference.PROXY_IN_HOST_NETWORK);
    }
  }
}
