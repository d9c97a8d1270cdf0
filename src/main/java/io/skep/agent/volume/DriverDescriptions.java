package io.skep.agent.volume;

import io.skep.external.csi.DriverException;
import io.skep.external.csi.VolumeDriver;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.spec.node.CsiInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries and caches what each CSI driver on this node reports about the node. Thread-safe. */
final class DriverDescriptions {
  private static final Logger LOG = LoggerFactory.getLogger(DriverDescriptions.class);

  /** Short, so that a hung driver does not delay the node's description for long. */
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

  private final VolumeDrivers drivers;
  private final Map<String, CsiInfo> infos = new ConcurrentHashMap<>();
  private final Map<String, String> errors = new ConcurrentHashMap<>();

  DriverDescriptions(VolumeDrivers drivers) {
    this.drivers = drivers;
  }

  /** Queries all drivers. One that fails keeps its last result, to hide a driver restart. */
  List<CsiInfo> read() {
    try {
      List<String> names = drivers.names();
      infos.keySet().retainAll(names);
      errors.keySet().retainAll(names);
      names.forEach(this::query);
    } catch (DriverException e) {
      LOG.debug("cannot list the drivers of volumes: {}", e.getMessage());
    }
    return List.copyOf(new TreeMap<>(infos).values());
  }

  private void query(String name) {
    try (VolumeDriver driver = drivers.open(name, System.nanoTime() + QUERY_TIMEOUT.toNanos())) {
      infos.put(name, driver.describe());
      errors.remove(name);
    } catch (DriverException e) {
      String message = e.redactedMessage(List.of());
      if (!message.equals(errors.put(name, message))) {
        LOG.warn("{}", message);
      }
    }
  }

  List<String> errors() {
    return List.copyOf(new TreeMap<>(errors).values());
  }

  /** Whether some driver has never responded, for example because it is still starting. */
  boolean hasPendingDriver() {
    return !infos.keySet().containsAll(errors.keySet());
  }
}
