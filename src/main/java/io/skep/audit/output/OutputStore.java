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
 * This manager's replica of the last log lines of failed tasks. Only a summary per service is in
 * memory. Thread-safe; methods that access the disk block, and throw {@link UncheckedIOException}.
 */
public final class OutputStore {
  /**
   * The in-memory summary of a service's file.
   *
   * @param created the log index of the event that created the service
   * @param oldest the time of its oldest failure; empty if it has none
   */
  record Summary(long created, String digest, Optional<Instant> oldest) {}

  private final OutputFiles files;
  private final Supplier<SwarmView> view;
  private final Map<ServiceId, Summary> summaries = new ConcurrentHashMap<>();
  private boolean loaded;
  private boolean closed;

  OutputStore(OutputFiles files, Supplier<SwarmView> view) {
    this.files = files;
    this.view = view;
  }

  /** Returns a digest of each service's stored output, by service id. */
  public synchronized Map<String, String> digests() {
    return summaries().entrySet().stream()
        .collect(Collectors.toMap(each -> each.getKey().value(), each -> each.getValue().digest()));
  }

  /** Merges another manager's output of a service into this replica, and returns the result. */
  public synchronized KeptOutput merge(KeptOutput other) {
    KeptOutput merged = read(other.service()).map(own -> own.merge(other)).orElse(other);
    var _ = write(merged);
    return merged;
  }

  /** Returns the encrypted content, for a backup. */
  public synchronized List<String> exported() {
    return onDisk(files::exported);
  }

  /** Returns a service's stored output, which may have no entries; empty for an unknown service. */
  synchronized Optional<KeptOutput> read(ServiceId service) {
    Optional<KeptOutput> stored =
        summaries().containsKey(service) ? onDisk(() -> files.read(service)) : Optional.empty();
    return stored.or(() -> KeptOutput.none(view.get(), service));
  }

  /** Updates a service's stored output, and returns whether it changed. */
  synchronized boolean change(ServiceId service, UnaryOperator<KeptOutput> change) {
    return read(service).map(change).map(this::write).orElse(false);
  }

  synchronized Map<ServiceId, Summary> summaries() {
    if (!loaded && !closed) {
      for (ServiceId service : onDisk(files::services)) {
        onDisk(() -> files.read(service)).ifPresent(kept -> summaries.put(service, summary(kept)));
      }
      loaded = true;
    }
    return summaries;
  }

  synchronized void sweep() {
    for (Map.Entry<ServiceId, Summary> each : Map.copyOf(summaries()).entrySet()) {
      if (!closed && isRemoved(each.getKey(), each.getValue().created())) {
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

  private boolean write(KeptOutput kept) {
    if (closed) {
      throw new UncheckedIOException(new IOException("this manager stops"));
    }
    Summary next = summary(kept);
    boolean nothing = kept.entries().isEmpty() && kept.removedUntil().equals(Instant.EPOCH);
    if (nothing
        || next.equals(summaries.get(kept.service()))
        || isRemoved(kept.service(), kept.created())) {
      return false;
    }
    return onDisk(
        () -> {
          files.write(kept);
          summaries.put(kept.service(), next);
          return true;
        });
  }

  /**
   * Whether a service's output can be deleted. The view must have reached the service's creation,
   * because a lagging view lacks new services too. Output that explains a failed deployment stays.
   */
  private boolean isRemoved(ServiceId service, long created) {
    SwarmView now = view.get();
    return now.index() >= created
        && now.service(service).isEmpty()
        && !now.shared().deployments().blames(service);
  }

  private static Summary summary(KeptOutput kept) {
    byte[] digest = Sha256.of(onDisk(() -> OutputFiles.json(kept)));
    return new Summary(kept.created(), HexFormat.of().formatHex(digest, 0, 16), kept.oldest());
  }

  private interface Access<T> {
    T run() throws IOException;
  }

  private static <T> T onDisk(Access<T> access) {
    try {
      return access.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
