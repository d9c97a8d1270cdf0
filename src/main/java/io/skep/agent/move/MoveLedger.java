package io.skep.agent.move;

import io.skep.files.AtomicFile;
import io.skep.files.Directories;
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
 * What this node has done for the latest moves, in a file, so that a late or repeated order changes
 * nothing, also after a restart. Thread-safe.
 */
final class MoveLedger {
  private static final int MOST_REMEMBERED = 2_000;

  /** The orders that end a move on a node. The stored names never change. */
  enum Outcome {
    ADOPTED,
    DISCARDED,
    SET_ASIDE
  }

  /** How a move has ended here, and which names it has made for earlier data. */
  record End(Outcome outcome, Map<String, String> setAside) {}

  /** The order by which a volume has last got its files from another node. */
  record Arrival(String move, long version) {}

  /** The oldest entries come first. */
  record Content(Map<String, End> ends, Map<String, Arrival> arrivals) {}

  private final Path file;

  MoveLedger(Path file) {
    this.file = file;
  }

  Optional<End> end(String move) throws IOException {
    return Optional.ofNullable(read().ends().get(move));
  }

  void ended(String move, End end) throws IOException {
    change(content -> put(content.ends(), move, end));
  }

  /** Returns the last arrival of each volume. */
  Map<String, Arrival> arrivals() throws IOException {
    return read().arrivals();
  }

  void arrived(String volume, Arrival arrival) throws IOException {
    change(content -> put(content.arrivals(), volume, arrival));
  }

  /** Whether an event after this one has brought the volume's files here. */
  boolean hasArrivedAfter(String volume, long version) throws IOException {
    Arrival arrival = arrivals().get(volume);
    return arrival != null && arrival.version() > version;
  }

  /**
   * Forgets arrivals that seem later than a last pass that both nodes have just accepted. They are
   * from another log: this node has changed its swarm, or that was restored from a backup.
   */
  void passed(List<String> volumes, long version) throws IOException {
    for (String volume : volumes) {
      if (hasArrivedAfter(volume, version)) {
        change(content -> content.arrivals().remove(volume));
      }
    }
  }

  private static <T> void put(Map<String, T> entries, String key, T value) {
    entries.remove(key);
    entries.put(key, value);
    if (entries.size() > MOST_REMEMBERED) {
      entries.remove(entries.keySet().iterator().next());
    }
  }

  private synchronized void change(Consumer<Content> change) throws IOException {
    Content content = read();
    change.accept(content);
    folder();
    AtomicFile.replace(file, StoredJson.MAPPER.writeValueAsBytes(content), AtomicFile.PRIVATE);
  }

  /** Returns the folder of its file, which only a node that moves volumes has. */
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
