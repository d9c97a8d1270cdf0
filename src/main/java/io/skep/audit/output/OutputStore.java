package io.skep.audit.output;

import io.skep.model.ServiceId;
import io.skep.model.Sha256;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * This manager's replica of the last log lines of failed tasks: one {@link KeptOutput} file per
 * service. Only a summary of each is in memory. Thread-safe; methods that access the disk block,
 * and throw {@link UncheckedIOException}.
 */
public final class OutputStore {
  /** A stored file: its service's creation (a log index), its digest and its oldest failure. */
  record Summary(long createdIndex, String digest, Optional<Instant> oldestFailure) {}

  private final OutputFiles files;
  private final Supplier<SwarmView> view;
  private final Map<ServiceId, Summary> summaries = new ConcurrentHashMap<>();
  private boolean loaded;
  private boolean closed;

  OutputStore(OutputFiles files, Supplier<SwarmView> view) {
    this.files = files;
    this.view = view;
  }

  public synchronized Map<String, String> digests() {
    return summaries().entrySet().stream()
        .collect(Collectors.toMap(each -> each.getKey().value(), each -> each.getValue().digest()));
  }

  /** Merges another manager's output of a service into this replica, and returns the result. */
  public synchronized KeptOutput merge(KeptOutput other) {
    KeptOutput merged = read(other.service()).map(local -> local.merge(other)).orElse(other);
    var _ = write(merged);
    return merged;
  }

  /** Returns the encrypted content, for a backup. */
  public synchronized List<String> export() {
    return onDisk(files::export);
  }

  /** Returns a service's stored output, which may have no entries; empty for an unknown service. */
  synchronized Optional<KeptOutput> read(ServiceId service) {
    Optional<KeptOutput> stored =
        summaries().containsKey(service) ? onDisk(() -> files.read(service)) : Optional.empty();
    return stored.or(() -> KeptOutput.emptyFor(view.get(), service));
  }

  /** Updates a service's stored output, and returns whether it changed. */
  synchronized boolean update(ServiceId service, UnaryOperator<KeptOutput> change) {
    return read(service).map(change).map(this::write).orElse(false);
  }

  synchronized Map<ServiceId, Summary> summaries() {
    if (!loaded && !closed) {
      for (ServiceId service : onDisk(files::services)) {
        onDisk(() -> files.read(service))
            .ifPresent(output -> summaries.put(service, summary(output)));
      }
      loaded = true;
    }
    return summaries;
  }

  synchronized void deleteRemovedServices() {
    for (Map.Entry<ServiceId, Summary> each : Map.copyOf(summaries()).entrySet()) {
      if (!closed && isRemoved(each.getKey(), each.getValue().createdIndex())) {
        var _ =
            onDisk(
                () -> {
                  files.delete(each.getKey());
                  return true;
                });
        summaries.remove(each.getKey());
      }
    }
  }

  /** Prevents further writes, so that the directory can be deleted. */
  synchronized void close() {
    closed = true;
  }

  private boolean write(KeptOutput output) {
    if (closed) {
      throw new UncheckedIOException(new IOException("this manager stops"));
    }
    Summary next = summary(output);
    // removedUntil is a tombstone for deleted entries, so it is stored even if no entry is left.
    boolean isEmpty = output.entries().isEmpty() && output.removedUntil().equals(Instant.EPOCH);
    if (isEmpty
        || next.equals(summaries.get(output.service()))
        || isRemoved(output.service(), output.created())) {
      return false;
    }
    return onDisk(
        () -> {
          files.write(output);
          summaries.put(output.service(), next);
          return true;
        });
  }

  /**
   * Whether a service's output can be deleted. The local swarm state must include the service's
   * creation, because a lagging one lacks new services too. A failed deployment's output stays.
   */
  private boolean isRemoved(ServiceId service, long createdIndex) {
    SwarmView current = view.get();
    return current.index() >= createdIndex
        && current.service(service).isEmpty()
        && !current.shared().deployments().hasFailureOf(service);
  }

  private static Summary summary(KeptOutput output) {
    byte[] digest = Sha256.of(onDisk(() -> OutputFiles.json(output)));
    return new Summary(output.created(), HexFormat.of().formatHex(digest, 0, 16), output.oldest());
  }

  private interface DiskOperation<T> {
    T run() throws IOException;
  }

  private static <T> T onDisk(DiskOperation<T> operation) {
    try {
      return operation.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
