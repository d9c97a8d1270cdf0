package io.skep.membership.discovery;

import io.skep.external.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** A source of the addresses at which nodes reach managers. Methods block a few seconds at most. */
@FunctionalInterface
public interface Discovery {
  String SCHEME = "discovery://";

  /** Returns addresses as {@code host:port}, or hosts alone for the default port. */
  List<String> find() throws IOException;

  /** Stores the managers' current addresses, if this source is writable. */
  default void announce(List<String> managers) throws IOException {}

  /**
   * Stores the addresses, but throws if the source lists only other managers: a swarm that was
   * restored with another swarm's settings must not overwrite that swarm's entry.
   */
  default void announceUnlessTaken(List<String> managers) throws IOException {
    if (!isWritable()) {
      return;
    }
    List<String> stored = find();
    if (!stored.isEmpty() && Collections.disjoint(stored, managers)) {
      throw new IOException(
          "this swarm was restored from another one, and does not replace the managers "
              + stored
              + " in skep.discovery (expected: a key of its own, or that key deleted)");
    }
    announce(managers);
  }

  default boolean isWritable() {
    return false;
  }

  /** Parses {@code discovery://KIND/WHERE}; throws {@link IllegalArgumentException} if invalid. */
  static Discovery of(String name) {
    String[] parts =
        name.startsWith(SCHEME) ? name.substring(SCHEME.length()).split("/", 2) : new String[0];
    return switch (parts.length == 2 && !parts[1].isEmpty() ? parts[0] : "") {
      case "static" -> () -> parseAddresses(parts[1]);
      case "file" -> () -> parseAddresses(TextFile.readAscii(Path.of("/", parts[1])));
      case "dns" -> new DnsDiscovery(parts[1]);
      case "etcd", "etcd+https" -> new EtcdDiscovery(HttpStore.of(parts[0], parts[1]));
      case "consul", "consul+https" -> new ConsulDiscovery(HttpStore.of(parts[0], parts[1]));
      default ->
          throw new IllegalArgumentException(
              name
                  + " (expected: "
                  + SCHEME
                  + " and static/ADDR,ADDR, file/PATH, dns/NAME, etcd/HOST:PORT/KEY or"
                  + " consul/HOST:PORT/KEY)");
    };
  }

  /** Splits a list at commas, semicolons and whitespace; comments begin with {@code #}. */
  static List<String> parseAddresses(String text) {
    return Stream.of(text.replaceAll("#.*", "").split("[,;\\s\\h]+"))
        .map(TextFile::trimmed)
        .filter(each -> !each.isEmpty())
        .toList();
  }

  /** Returns the addresses from all sources; throws with their errors if none has any. */
  static List<String> findAll(List<Discovery> sources) throws IOException {
    Set<String> found = new LinkedHashSet<>();
    StringJoiner reasons =
        new StringJoiner("; ")
            .add(sources.isEmpty() ? "skep.discovery is not set" : "discovery finds no manager");
    for (Discovery source : sources) {
      try {
        found.addAll(source.find());
      } catch (IOException e) {
        reasons.add(e.getMessage());
      }
    }
    if (found.isEmpty()) {
      throw new IOException(reasons.toString());
    }
    return List.copyOf(found);
  }
}
