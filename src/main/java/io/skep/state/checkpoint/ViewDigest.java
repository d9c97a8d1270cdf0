package io.skep.state.checkpoint;

import io.skep.model.Sha256;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The hexadecimal SHA-256 of each part of a view (the swarm's state), such as its services, so that
 * managers can compare their views without sending them. Digests can be compared only if they have
 * the same {@code version}, which identifies the code that computed the view.
 */
public record ViewDigest(String version, SortedMap<String, String> parts) {

  /** Computes the digest, which takes about a second for 100,000 tasks. */
  public static ViewDigest of(SwarmView view) {
    SortedMap<String, String> parts = new TreeMap<>();
    parts.put("swarm", hashValue(view.cluster()));
    parts.put("policy", hashValue(view.policy()));
    parts.put("nodes", hashEntries(view.nodes()));
    parts.put("services", hashEntries(view.services()));
    parts.put("tasks", hashEntries(view.tasks()));
    parts.put("restarts", hashEntries(view.restarts()));
    parts.put("removals", hashEntries(view.removals())); // removed objects that still have tasks
    parts.put("secrets", hashEntries(view.shared().secrets()));
    parts.put("configs", hashEntries(view.shared().configs()));
    parts.put("networks", hashEntries(view.shared().networks()));
    parts.put("cluster volumes", hashEntries(view.shared().volumes().all()));
    parts.put("addresses", hashValue(view.shared().addresses()));
    parts.put("homes of volumes", hashEntries(view.shared().homes().services())); // their hosts
    parts.put("local volumes", hashEntries(view.shared().localVolumes().byName()));
    parts.put("node numbers", hashValue(view.shared().nodeNumbers()));
    return new ViewDigest(ViewCodeVersion.current(), parts);
  }

  /** Returns the names of the parts that differ; none if the versions differ. */
  public List<String> differences(ViewDigest other) {
    return version.equals(other.version())
        ? parts.keySet().stream()
            .filter(part -> !Objects.equals(parts.get(part), other.parts().get(part)))
            .toList()
        : List.of();
  }

  private static String hashValue(@Nullable Object value) {
    return hashEntries(value == null ? Map.of() : Map.of("", value));
  }

  private static String hashEntries(Map<?, ?> entries) {
    SortedMap<String, Object> sorted = new TreeMap<>();
    entries.forEach((key, value) -> sorted.put(key.toString(), value));
    MessageDigest sha = Sha256.newDigest();
    try (OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), sha)) {
      for (Map.Entry<String, Object> entry : sorted.entrySet()) {
        out.write(ViewFormat.canonicalBytes(Map.of(entry.getKey(), entry.getValue())));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return HexFormat.of().formatHex(sha.digest());
  }
}
