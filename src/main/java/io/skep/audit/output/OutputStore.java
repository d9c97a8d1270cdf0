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
 * This manager's copy of the last output. Only a summary of each service is in memory. Thread-safe;
 * methods that touch the disk block, and throw {@link UncheckedIOException}.
 */
public final class OutputStore {
  /**
   * What is known of a file without reading it.
   *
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

  /** A digest of what this copy has of each service, by the service's id. */
  public synchronized Map<String, String> digests() {
    return summaries().entrySet().stream()
        .collect(Collectors.toMap(each -> each.getKey().value(), each -> each.getValue().digest()));
  }

  /** Adds what another manager has of a service, and returns the result. */
  public synchronized KeptOutput merge(KeptOutput other) {
    KeptOutput merged = read(other.service()).map(own -> own.merge(other)).orElse(other);
    var _ = write(merged);
    return merged;
  }

  /** The encrypted content, for a backup. */
  public synchronized List<String> exported() {
    return onDisk(files::exported);
  }

  /** What is kept of a service, perhaps nothing; empty if the service is not known. */
  synchronized Optional<KeptOutput> read(ServiceId service) {
    Optional<KeptOutput> stored =
        summaries().containsKey(service) ? onDisk(() -> files.read(service)) : Optional.empty();
    return stored.or(() -> KeptOutput.none(view.get(), service));
  }

  /** Changes what is kept of a service; returns whether it is different now. */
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

  /** Deletes the files of removed services. */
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

  /** After this, no file changes: the directory may be deleted. */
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
   * A view that is behind lacks a new service, too. What explains a failed deployment stays with
   * it.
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
