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
 * The volumes that have left this host, and where they went. A swarm that is restored from an older
 * backup still takes this host for their home, and would start a database on an empty volume.
 *
 * <p>The file lies among the engine's volumes, so it also holds for a later node on this host, and
 * after the old copy is removed. Thread-safe; blocks.
 */
public final class MovedAway {
  private static final String FILE = "skep-moved.json";
  private static final int MOST_REMEMBERED = 2_000;

  /** The host name of each volume's new node; the oldest come first. */
  record Content(Map<String, String> volumes) {}

  private final Engine engine;

  MovedAway(Engine engine) {
    this.engine = engine;
  }

  /** Returns the host name of a volume's new node; empty if it has not left this folder. */
  Optional<String> destination(Path folder, String volume) throws IOException {
    return Optional.ofNullable(read(folder).get(volume));
  }

  /**
   * Returns an inventory without the empty volumes that moves have left, which a plan must not
   * choose.
   */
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

  /** Remembers that a volume has left for this host. */
  public synchronized void note(Path folder, String volume, String host) throws IOException {
    Map<String, String> marks = read(folder);
    marks.remove(volume);
    marks.put(volume, host);
    if (marks.size() > MOST_REMEMBERED) {
      marks.remove(marks.keySet().iterator().next());
    }
    write(folder, marks);
  }

  /** Forgets that a volume has left, as it is back or begins anew. */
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
