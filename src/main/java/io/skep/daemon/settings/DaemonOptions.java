package io.skep.daemon.settings;

import io.skep.agent.engine.Engine;
import io.skep.agent.volume.HostDrivers;
import io.skep.agent.volume.VolumeSettings;
import io.skep.api.http.ListenAddress;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.spec.node.GenericResources;
import io.skep.node.StartupException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The command line options of the Skep daemon.
 *
 * @param hosts where the API listens: Unix sockets, and TCP on loopback
 * @param engine the Docker Engine that gets all requests that do not concern the swarm
 * @param taskEngine runs the swarm's containers; the same engine, except during a JVM warm-up
 * @param defaultAdvertiseAddress an address or the name of an interface
 * @param metrics where the metrics are published without authentication
 */
public record DaemonOptions(
    Path dataDir,
    List<ListenAddress> hosts,
    ListenAddress engine,
    Engine taskEngine,
    Settings settings,
    @Nullable String defaultAdvertiseAddress,
    Optional<ListenAddress.Tcp> metrics) {
  public DaemonOptions {
    hosts = List.copyOf(hosts);
    for (ListenAddress host : hosts) {
      if (host instanceof ListenAddress.Tcp tcp && !tcp.host().isLoopbackAddress()) {
        throw new StartupException(
            "--host: "
                + host
                + " (expected: a loopback address; for others, which need TLS, see the setting"
                + " skep.tls.listen)");
      }
    }
  }

  /** Returns the CSI drivers of cluster volumes on this host. */
  public VolumeDrivers volumeDrivers() {
    return new HostDrivers(taskEngine, VolumeSettings.of(settings.all()));
  }

  /** Whether the engine runs on this host, so that it can mount this host's files. */
  public boolean engineIsLocal() {
    return !(engine instanceof ListenAddress.Tcp tcp) || tcp.host().isLoopbackAddress();
  }

  public static List<GenericResource> parseResources(List<String> texts) {
    try {
      return GenericResources.parse(texts);
    } catch (IllegalArgumentException e) {
      throw new StartupException("--node-generic-resource: " + e.getMessage(), e);
    }
  }

  /** Parses {@code ADDR:PORT} like dockerd; without an address it means all interfaces. */
  public static ListenAddress.Tcp parseMetricsAddress(String text) {
    return parseTcpAddress("--metrics-addr", text);
  }

  static ListenAddress.Tcp parseTcpAddress(String option, String text) {
    String withHost = text.startsWith(":") ? "0.0.0.0" + text : text;
    try {
      if (ListenAddress.parse("tcp://" + withHost) instanceof ListenAddress.Tcp address) {
        return address;
      }
    } catch (IllegalArgumentException e) {
      // Invalid format or unknown host; reported below.
    }
    throw new StartupException(
        option + ": " + text + " (expected: ADDR:PORT, such as 10.0.0.1:9323, or :9323)");
  }

  public static ListenAddress parseAddress(String option, String text) {
    try {
      return ListenAddress.parse(text);
    } catch (IllegalArgumentException e) {
      throw new StartupException(option + ": " + e.getMessage(), e);
    }
  }
}
