package io.skep.compose;

/**
 * Warns of what works on the bridges of Compose, which the host is part of, and not on overlays.
 */
final class HostWarnings {
  private HostWarnings() {}

  /** Checks a service that has overlay networks, and no other way out. */
  static void ofDefaultRoute(Value service) {
    Value added = service.get("cap_add");
    if (service.get("privileged").flag()) {
      service.get("privileged").report(KnownDifference.DEFAULT_ROUTE);
    } else if (Security.capabilities(added).stream()
        .anyMatch(it -> it.matches("ALL|CAP_NET_ADMIN"))) {
      added.report(KnownDifference.DEFAULT_ROUTE);
    }
  }

  /** Checks a service in the host's network. A proxy there calls the addresses that it inspects. */
  static void ofHostNetwork(Value service) {
    if (service.get("volumes").items().stream()
        .anyMatch(mount -> mount.get("source").text().endsWith("/docker.sock"))) {
      service.get("network_mode").report(KnownDifference.HOST_PROXY);
    }
  }
}
