package io.skep.protocol;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the progress of the node-to-node transfers of images and volumes that this manager runs as
 * the leader. Thread-safe.
 */
public final class TransferProgress {
  private final Map<Key, Line> lines = new ConcurrentHashMap<>();
  private final Map<String, String> troubles = new ConcurrentHashMap<>();

  private record Key(NodeId to, String place) {}

  /** The progress of one transfer, in bytes; {@code total} is 0 while it is unknown. */
  public record Line(NodeId from, NodeId to, Cargo cargo, long done, long total) {
    private Key key() {
      return new Key(to, cargo.place());
    }
  }

  /** Registers a transfer; returns false if another has the same node and destination. */
  public boolean begin(Line line) {
    return lines.putIfAbsent(line.key(), line) == null;
  }

  public void set(Line line) {
    lines.put(line.key(), line);
  }

  public void end(NodeId to, Cargo cargo) {
    lines.remove(new Key(to, cargo.place()));
  }

  /** Records why the work for a destination is stalled; an empty message clears that. */
  public void trouble(String place, String words) {
    troubles.compute(place, (_, _) -> words.isEmpty() ? null : words);
  }

  /** Returns why the work for a destination is stalled; empty if it is not. */
  public String trouble(String place) {
    return troubles.getOrDefault(place, "");
  }

  public List<Line> lines() {
    return List.copyOf(lines.values());
  }
}
