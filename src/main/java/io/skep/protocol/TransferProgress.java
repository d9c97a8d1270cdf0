package io.skep.protocol;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the progress of the node-to-node transfers that this manager runs as the leader. The
 * {@link Cargo} is what is sent, an image or volumes; its destination identifies it on the
 * receiver. Thread-safe.
 */
public final class TransferProgress {
  private final Map<Key, Progress> transfers = new ConcurrentHashMap<>();
  private final Map<String, String> problems = new ConcurrentHashMap<>();

  private record Key(NodeId to, String destination) {}

  /** The progress of one transfer; the total is 0 while it is unknown. */
  public record Progress(NodeId from, NodeId to, Cargo cargo, long doneBytes, long totalBytes) {
    private Key key() {
      return new Key(to, cargo.destination());
    }
  }

  /** Registers a transfer; returns false if another has the same node and destination. */
  public boolean begin(Progress progress) {
    return transfers.putIfAbsent(progress.key(), progress) == null;
  }

  public void update(Progress progress) {
    transfers.put(progress.key(), progress);
  }

  public void end(NodeId to, Cargo cargo) {
    transfers.remove(new Key(to, cargo.destination()));
  }

  /** Records why the work for a destination is stalled; an empty message clears that. */
  public void setProblem(String destination, String message) {
    problems.compute(destination, (_, _) -> message.isEmpty() ? null : message);
  }

  /** Returns why the work for a destination is stalled; empty if it is not. */
  public String problem(String destination) {
    return problems.getOrDefault(destination, "");
  }

  public List<Progress> transfers() {
    return List.copyOf(transfers.values());
  }
}
