package io.skep.agent.move;

import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.model.json.StoredJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Records in a file what this node has done for recent moves of local volumes between nodes, so
 * that a late or repeated order from the leader changes nothing, even after a restart. A version is
 * the log index of the event that caused an order. Thread-safe.
 */
final class MoveLedger {
  private static final int MAX_ENTRIES = 2_000;

  /** How a move ended on this node. The names are stored, so they must never change. */
  enum Outcome {
    ADOPTED, // The copies received here became the real volumes.
    DISCARDED, // The move to this node was aborted.
    SET_ASIDE // The volumes moved away, and the originals here were renamed to backups.
  }

  /** A move's result here; {@code setAside} maps each volume to the backup name of its old data. */
  record End(Outcome outcome, Map<String, String> setAside) {}

  /** The move that last brought a volume's files here from another node. */
  record Arrival(String move, long version) {}

  /** The stored file: results by move ID and arrivals by volume name, oldest first. */
  record Content(Map<String, End> ends, Map<String, Arrival> arrivals) {}

  private final Path file;

  MoveLedger(Path file) {
    this.file = file;
  }

  Optional<End> result(String move) throws IOException {
    return Optional.ofNullable(read().ends().get(move));
  }

  void recordResult(String move, End end) throws IOException {
    update(content -> put(content.ends(), move, end));
  }

  Map<String, Arrival> latestArrivals() throws IOException {
    return read().arrivals();
  }

  void recordArrival(String volume, Arrival arrival) throws IOException {
    update(content -> put(content.arrivals(), volume, arrival));
  }

  boolean hasArrivedAfter(String volume, long version) throws IOException {
    Arrival arrival = latestArrivals().get(volume);
    return arrival != null && arrival.version() > version;
  }

  /**
   * Call after both nodes have accepted the final copy pass of a move. Drops arrivals with a higher
   * version, which must be from another log: the node has changed swarms, or the swarm was restored
   * from a backup.
   */
  void dropArrivalsAfter(List<String> volumes, long version) throws IOException {
    for (String volume : volumes) {
      if (hasArrivedAfter(volume, version)) {
        update(content -> content.arrivals().remove(volume));
      }
    }
  }

  private static <T> void put(Map<String, T> entries, String key, T value) {
    entries.remove(key);
    entries.put(key, value);
    if (entries.size() > MAX_ENTRIES) {
      entries.remove(entries.keySet().iterator().next());
    }
  }

  private synchronized void update(Consumer<Content> change) throws IOException {
    Content content = read();
    change.accept(content);
    folder();
    AtomicFile.replace(file, StoredJson.MAPPER.writeValueAsBytes(content), AtomicFile.PRIVATE);
  }

  /** Returns the directory of the ledger file, which is created on first use. */
  synchronized Path folder() throws IOException {
    Path folder = Directories.parent(file);
    if (!Files.isDirectory(folder)) {
      Files.createDirectory(folder);
      Directories.sync(Directories.parent(folder));
    }
    return folder;
  }

  private synchronized Content read() throws IOException {
    try {
      return StoredJson.MAPPER.readValue(Files.readAllBytes(file), Content.class);
    } catch (NoSuchFileException none) {
      return new Content(new LinkedHashMap<>(), new LinkedHashMap<>());
    } catch (IOException e) {
      throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }
}
