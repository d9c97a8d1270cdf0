package io.skep.agent.engine;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the directory in which a local engine stores images and container files, below the root of
 * the host's file system. With the containerd store, the default since Docker Engine 29, that is
 * containerd's root directory, which the engine's API does not report.
 */
public record ImageDirectory(Path hostRoot) {
  public static final ImageDirectory LOCAL = new ImageDirectory(Path.of("/"));

  private static final String CONTAINERD_SOCKET = "/run/containerd/containerd.sock";
  private static final String CONTAINERD_CONFIG = "/etc/containerd/config.toml";
  private static final String DEFAULT_ROOT = "/var/lib/containerd";

  /** Containerd creates this subdirectory of its root at startup. */
  private static final String CONTENT_DIR = "io.containerd.content.v1.content";

  private static final Pattern TOML_TABLE = Pattern.compile("\\s*\\[+\\s*(\\w[^\\]]*?)\\s*].*");
  private static final Pattern TOML_STRING_ENTRY =
      Pattern.compile("\\s*(\\w+)\\s*=\\s*([\"'])(.+?)\\2.*");

  /** Returns the directory, given the engine's {@code /info}; empty if it is not found. Blocks. */
  public Optional<Path> of(JsonNode info) {
    String dataRoot = info.path("DockerRootDir").asText();
    if (!usesContainerd(info)) {
      return onHost(dataRoot);
    }
    List<String> config = config();
    String root =
        usesSystemContainerd(info.at("/Containerd/Address").asText(), config)
            ? tomlString(config, "", "root").orElse(DEFAULT_ROOT)
            : dataRoot + "/containerd/daemon";
    return onHost(root).filter(folder -> Files.isDirectory(folder.resolve(CONTENT_DIR)));
  }

  /** Returns the directory with containerd's blobs, given what {@link #of} has found. */
  public static Path blobs(Path directory) {
    return directory.resolve(CONTENT_DIR).resolve("blobs/sha256");
  }

  public static boolean usesContainerd(JsonNode info) {
    return info.path("DriverStatus")
        .valueStream()
        .anyMatch(pair -> pair.path(1).asText().startsWith("io.containerd.snapshotter."));
  }

  /**
   * Whether the engine uses the system's containerd rather than one that it started itself. Before
   * API 1.46 the engine does not report the socket, and uses the system's if that exists.
   */
  private boolean usesSystemContainerd(String address, List<String> config) {
    String socket = address.replaceFirst("^unix://", "").replaceFirst("^/var/run/", "/run/");
    return socket.isEmpty()
        ? onHost(CONTAINERD_SOCKET).filter(Files::exists).isPresent()
        : socket.equals(CONTAINERD_SOCKET)
            || tomlString(config, "grpc", "address").equals(Optional.of(socket));
  }

  private List<String> config() {
    try {
      return Files.readAllLines(onHost(CONTAINERD_CONFIG).orElseThrow());
    } catch (IOException missing) {
      return List.of();
    }
  }

  /** Reads a string value from TOML lines; the top-level table has the empty name. */
  private static Optional<String> tomlString(List<String> lines, String table, String key) {
    String current = "";
    for (String line : lines) {
      Matcher header = TOML_TABLE.matcher(line);
      Matcher entry = TOML_STRING_ENTRY.matcher(line);
      if (header.matches()) {
        current = header.group(1);
      } else if (current.equals(table) && entry.matches() && entry.group(1).equals(key)) {
        return Optional.of(entry.group(3));
      }
    }
    return Optional.empty();
  }

  private Optional<Path> onHost(String path) {
    return path.startsWith("/")
        ? Optional.of(Path.of(hostRoot.toString(), path))
        : Optional.empty();
  }
}
