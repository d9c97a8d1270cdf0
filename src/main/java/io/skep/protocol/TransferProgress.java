package io.skep.protocol;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The transfers that this manager runs as the leader, and how far they are. Thread-safe. */
public final class TransferProgress {
  private final Map<Key, Line> lines = new ConcurrentHashMap<>();
  private final Map<String, String> troubles = new ConcurrentHashMap<>();

  private record Key(NodeId to, String place) {}

  /**
   * One transfer, in bytes.
   *
   * @param total 0 while it is not known
   */
  public record Line(NodeId from, NodeId to, Cargo cargo, long done, long total) {
    private Key key() {
      return new Key(to, cargo.place());
    }
  }

  /** Notes the start of a transfer; returns false if another one goes to the same place. */
  public boolean begin(Line line) {
    return lines.putIfAbsent(line.key(), line) == null;
  }

  public void set(Line line) {
    lines.put(line.key(), line);
  }

  public void end(NodeId to, Cargo cargo) {
    lines.remove(new Key(to, cargo.place()));
  }

  /** Notes why the work for a place does not get on; empty words take that back. */
  public void trouble(String place, String words) {
    troubles.compute(place, (_, _) -> words.isEmpty() ? null : words);
  }

  /** Returns why the work for a place does not get on; empty if it does. */
  public String trouble(String place) {
    return troubles.getOrDefault(place, "");
  }

  public List<Line> lines() {
    return List.copyOf(lines.values());
  }
}
