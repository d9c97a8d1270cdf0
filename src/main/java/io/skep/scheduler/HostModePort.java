package io.skep.scheduler;

import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A port that a task occupies on its node. */
record HostModePort(String protocol, long port) {
  /** Returns the host-mode ports, except those that the engine assigns, which cannot conflict. */
  static List<HostModePort> of(@Nullable EndpointSpec endpoint) {
    List<PortConfig> ports = endpoint == null ? null : endpoint.ports();
    return ports == null
        ? List.of()
        : ports.stream()
            .filter(port -> PublishMode.HOST.is(port.publishMode()) && port.publishedPort() != 0)
            .map(port -> new HostModePort(protocol(port.protocol()), port.publishedPort()))
            .toList();
  }

  private static String protocol(@Nullable String protocol) {
    return protocol == null || protocol.isEmpty() ? "tcp" : protocol;
  }
}
