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

/** What the drivers of this node say of it. Thread-safe. */
final class DriverDescriptions {
  private static final Logger LOG = LoggerFactory.getLogger(DriverDescriptions.class);

  /** A driver that hangs must not hold up the node's description for long. */
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final VolumeDrivers drivers;
  private final Map<String, CsiInfo> known = new ConcurrentHashMap<>();
  private final Map<String, String> troubles = new ConcurrentHashMap<>();

  DriverDescriptions(VolumeDrivers drivers) {
    this.drivers = drivers;
  }

  /** Asks all drivers. One that has answered before stays, so that it can restart unnoticed. */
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

  /** Returns what is wrong with the drivers that did not answer the last time. */
  List<String> troubles() {
    return List.copyOf(new TreeMap<>(troubles).values());
  }

  /** Whether a driver has never answered, as one that is still starting. */
  boolean lacksOne() {
    return !known.keySet().containsAll(troubles.keySet());
  }
}
