package io.skep.agent.data;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.files.AtomicFile;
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
 * volume.
 *
 * <p>The file is in the engine's volumes directory, so it outlives both this node and the old copy
 * of the volume. Thread-safe; methods block.
 */
public final class MovedAway {
  private static final String FILE = "skep-moved.json";
  private static final int MOST_REMEMBERED = 2_000;

  /** Maps each volume name to the host name of its new node, oldest move first. */
  record Content(Map<String, String> volumes) {}

  private final Engine engine;

  MovedAway(Engine engine) {
    this.engine = engine;
  }

  /** Returns the name of the host that the volume was moved to; empty if it was not moved. */
  Optional<String> destination(Path folder, String volume) throws IOException {
    return Optional.ofNullable(read(folder).get(volume));
  }

  /** Drops the empty volumes that moves left behind, so that no deployment chooses them. */
  public Inventory without(Inventory found) {
    List<Inventory.Volume> kept = new ArrayList<>(found.volumes());
    if (!kept.isEmpty()) {
      try {
        Path folder = engine.volumes().folder();
        Set<String> gone = read(folder).keySet();
        for (Inventory.Volume volume : found.volumes()) {
          if (gone.contains(volume.name())
              && !VolumeFiles.hasFiles(folder.resolve(volume.name()).resolve("_data"))) {
            kept.remove(volume);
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
        kept,
        found.paths(),
        found.containers(),
        found.listeners(),
        found.networks(),
        found.links(),
        found.files());
  }

  /** Records that the volume has been moved to {@code host}. */
  public synchronized void note(Path folder, String volume, String host) throws IOException {
    Map<String, String> marks = read(folder);
    marks.remove(volume);
    marks.put(volume, host);
    if (marks.size() > MOST_REMEMBERED) {
      marks.remove(marks.keySet().iterator().next());
    }
    write(folder, marks);
  }

  /** Deletes the record of a move, because the volume has come back or starts afresh. */
  public synchronized void forget(Path folder, String volume) throws IOException {
    Map<String, String> marks = read(folder);
    if (marks.remove(volume) != null) {
      write(folder, marks);
    }
  }

  private void write(Path folder, Map<String, String> marks) throws IOException {

    byte[] json = StoredJson.MAPPER.writeValueAsBytes(new Content(marks));
    AtomicFile.replace(folder.resolve(FILE), json, AtomicFile.PRIVATE);
  }

  private synchronized Map<String, String> read(Path folder) throws IOException {
    try {
      byte[] json = Files.readAllBytes(folder.resolve(FILE));
      return StoredJson.MAPPER.readValue(json, Content.class).volumes();
    } catch (NoSuchFileException none) {
      return new LinkedHashMap<>();
    }
  }
}
