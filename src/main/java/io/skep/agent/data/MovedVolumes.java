package io.skep.agent.data;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.external.files.AtomicFile;
import io.skep.model.inventory.Inventory;
import io.skep.model.json.StoredJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records which local volumes have been moved from this host to another. Without this record, a
 * swarm restored from an older backup would expect the data here and start a database on an empty
 * volume. The file is in the engine's volumes directory, so it outlives both this node and the old
 * copy of the volume. Thread-safe; methods block.
 */
public final class MovedVolumes {
  private static final String FILE_NAME = "skep-moved.json";
  private static final int MAX_ENTRIES = 2_000;

  /** Maps each volume name to the host name of its new node, oldest move first. */
  record Content(Map<String, String> volumes) {}

  private final Engine engine;

  MovedVolumes(Engine engine) {
    this.engine = engine;
  }

  Optional<String> destinationHost(Path volumesDir, String volume) throws IOException {
    return Optional.ofNullable(read(volumesDir).get(volume));
  }

  /** Omits the empty volumes that moves left behind, so that no deployment chooses them. */
  public Inventory dropMovedVolumes(Inventory inventory) {
    List<Inventory.Volume> remaining = new ArrayList<>(inventory.volumes());
    if (!remaining.isEmpty()) {
      try {
        Path volumesDir = engine.volumes().directory();
        Set<String> moved = read(volumesDir).keySet();
        for (Inventory.Volume volume : inventory.volumes()) {
          if (moved.contains(volume.name())
              && !VolumeFiles.hasFiles(volumesDir.resolve(volume.name()).resolve("_data"))) {
            remaining.remove(volume);
          }
        }
      } catch (EngineException e) {
        if (e.isTemporary()) {
          throw e;
        }
      } catch (IOException e) {
        throw EngineException.refused(
            "cannot read the list of volumes that have moved: " + e.getMessage());
      }
    }
    return new Inventory(
        remaining,
        inventory.paths(),
        inventory.containers(),
        inventory.listeners(),
        inventory.networks(),
        inventory.links(),
        inventory.files());
  }

  public synchronized void recordMove(Path volumesDir, String volume, String toHost)
      throws IOException {
    Map<String, String> destinations = read(volumesDir);
    destinations.remove(volume);
    destinations.put(volume, toHost);
    if (destinations.size() > MAX_ENTRIES) {
      destinations.remove(destinations.keySet().iterator().next());
    }
    write(volumesDir, destinations);
  }

  /** Deletes the record of a move, because the volume has come back or starts afresh. */
  public synchronized void forget(Path volumesDir, String volume) throws IOException {
    Map<String, String> destinations = read(volumesDir);
    if (destinations.remove(volume) != null) {
      write(volumesDir, destinations);
    }
  }

  private void write(Path volumesDir, Map<String, String> destinations) throws IOException {

    byte[] json = StoredJson.MAPPER.writeValueAsBytes(new Content(destinations));
    AtomicFile.replace(volumesDir.resolve(FILE_NAME), json, AtomicFile.PRIVATE);
  }

  private synchronized Map<String, String> read(Path volumesDir) throws IOException {
    try {
      byte[] json = Files.readAllBytes(volumesDir.resolve(FILE_NAME));
      return StoredJson.MAPPER.readValue(json, Content.class).volumes();
    } catch (NoSuchFileException none) {
      return new LinkedHashMap<>();
    }
  }
}
