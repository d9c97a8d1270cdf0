package io.skep.agent.move;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.files.AtomicFile;
import io.skep.model.inventory.Inventory;
import io.skep.model.json.StoredJson;
import io.skep.model.spec.TaskStatus;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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

  /** Null until the file has been read. */
  private volatile @Nullable Map<String, String> known;

  MovedAway(Engine engine) {
    this.engine = engine;
  }

  /**
   * Returns what a task must wait for before its container is made; empty if nothing. A task that
   * need not wait begins the volumes anew. Throws {@link EngineException} if a retry may help.
   *
   * @param mounts whether the task writes to a volume
   * @param expects whether the managers believe that a volume has the task's data here
   */
  public Optional<String> obstacle(Predicate<String> mounts, Predicate<String> expects) {
    Map<String, String> marks = known;
    if (marks != null && marks.keySet().stream().noneMatch(mounts)) {
      return Optional.empty();
    }
    try {
      Path folder = engine.volumes().folder();
      for (Map.Entry<String, String> mark : read(folder).entrySet()) {
        if (expects.test(mark.getKey()) && VolumeContents.isEmpty(folder, mark.getKey())) {
          return Optional.of(
              ("waiting for volume %s"
                      + TaskStatus.DATA_MOVED
                      + "%s, though the swarm does"
                      + " not know that; see \"After a restore\" in docs/volumes.md")
                  .formatted(mark.getKey(), mark.getValue()));
        }
      }
      forget(folder, mounts);
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      known = Map.of(); // No volume can have moved from such an engine.
    } catch (IOException e) {
      return Optional.of("waiting for the list of volumes that have moved: " + e.getMessage());
    }
    return Optional.empty();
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
          if (gone.contains(volume.name()) && VolumeContents.isEmpty(folder, volume.name())) {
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
        kept, found.paths(), found.containers(), found.listeners(), found.networks());
  }

  synchronized void note(Path folder, String volume, String host) throws IOException {
    Map<String, String> marks = read(folder);
    marks.remove(volume);
    marks.put(volume, host);
    if (marks.size() > MOST_REMEMBERED) {
      marks.remove(marks.keySet().iterator().next());
    }
    write(folder, marks);
  }

  synchronized void forget(Path folder, Predicate<String> volumes) throws IOException {
    Map<String, String> marks = read(folder);
    if (marks.keySet().removeIf(volumes)) {
      write(folder, marks);
    }
  }

  private void write(Path folder, Map<String, String> marks) throws IOException {
    known = null;
    byte[] json = StoredJson.MAPPER.writeValueAsBytes(new Content(marks));
    AtomicFile.replace(folder.resolve(FILE), json, AtomicFile.PRIVATE);
  }

  private synchronized Map<String, String> read(Path folder) throws IOException {
    Map<String, String> marks;
    try {
      byte[] json = Files.readAllBytes(folder.resolve(FILE));
      marks = StoredJson.MAPPER.readValue(json, Content.class).volumes();
    } catch (NoSuchFileException none) {
      marks = new LinkedHashMap<>();
    }
    known = Map.copyOf(marks);
    return marks;
  }
}
