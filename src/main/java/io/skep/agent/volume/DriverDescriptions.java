package io.skep.agent.volume;

import io.skep.agent.csi.DriverException;
import io.skep.agent.csi.VolumeDriver;
import io.skep.agent.csi.VolumeDrivers;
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
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final VolumeDrivers drivers;
  private final Map<String, CsiInfo> known = new ConcurrentHashMap<>();
  private final Map<String, String> troubles = new ConcurrentHashMap<>();

  DriverDescriptions(VolumeDrivers drivers) {
    this.drivers = drivers;
  }

  /** Queries all drivers. One that fails keeps its last result, to hide a driver restart. */
  List<CsiInfo> read() {
    try {
      List<String> names = drivers.names();
      known.keySet().retainAll(names);
      troubles.keySet().retainAll(names);
      names.forEach(this::ask);
    } catch (DriverException e) {
      LOG.debug("cannot list the drivers of volumes: {}", e.getMessage());
    }
    return List.copyOf(new TreeMap<>(known).values());
  }

  private void ask(String name) {
    try (VolumeDriver driver = drivers.open(name, System.nanoTime() + LIMIT.toNanos())) {
      known.put(name, driver.describe());
      troubles.remove(name);
    } catch (DriverException e) {
      String words = e.words(List.of());
      if (!words.equals(troubles.put(name, words))) {
        LOG.warn("{}", words);
      }
    }
  }

  /** Returns the errors of the drivers whose last query failed. */
  List<String> troubles() {
    return List.copyOf(new TreeMap<>(troubles).values());
  }

  /** Whether some driver has never responded, for example because it is still starting. */
  boolean lacksOne() {
    return !known.keySet().containsAll(troubles.keySet());
  }
}
