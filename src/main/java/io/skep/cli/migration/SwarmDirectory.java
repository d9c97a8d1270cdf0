package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.ca.Identity;
import io.skep.ca.Pem;
import io.skep.cli.client.CommandFailed;
import io.skep.files.AtomicFile;
import io.skep.files.Directories;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Backs up and restores the engine's {@code swarm} directory, which leaving Docker Swarm deletes.
 * The backup uses hard links, because a copy could miss the last entries of the Raft log.
 *
 * @param root the engine's data directory
 * @param kept where the backup is stored once the host has migrated
 */
record SwarmDirectory(Path root, Path kept) {
  private static final String OPTIONS = "docker-state.json";
  private static final String CERTIFICATE = "certificates/swarm-node.crt";

  private Path live() {
    return root.resolve("swarm");
  }

  private Path linked() {
    return root.resolve("swarm.skep");
  }

  /** Returns the backup if there is one, or else the live directory. */
  private Path saved() {
    if (Files.exists(kept)) {
      return kept;
    }
    return Files.exists(linked()) ? linked() : live();
  }

  private static boolean isWhole(Path swarm) {
    return Files.exists(swarm.resolve(OPTIONS)) && Files.exists(swarm.resolve(CERTIFICATE));
  }

  /** Fails unless the backup or the live directory holds complete swarm state. */
  void requireWhole() {
    if (!isWhole(saved()) && !isWhole(live())) {
      throw new CommandFailed(
          "Docker Swarm's state is not in %s (expected: there, for root on the engine's host)"
              .formatted(saved()));
    }
  }

  /** Reads the node's identity from its certificate; the engine omits it without a manager. */
  Identity node() throws IOException {
    Path file = saved().resolve(CERTIFICATE);
    return Identity.of(Pem.first(Files.readString(file)))
        .orElseThrow(() -> new IOException(file + " names no node"));
  }

  String rootCertificate() throws IOException {
    return Files.readString(saved().resolve("certificates/swarm-root-ca.crt"));
  }

  /** Returns the manager addresses that the engine last knew. */
  List<String> managers() throws IOException {
    return json("state.json").findValuesAsText("addr");
  }

  /** Whether the node's TLS key is encrypted by autolock. */
  boolean isLocked() throws IOException {
    return Files.readString(saved().resolve("certificates/swarm-node.key")).contains("ENCRYPTED");
  }

  ObjectNode addresses() throws IOException {
    return ((ObjectNode) json(OPTIONS)).retain("ListenAddr", "AdvertiseAddr", "DataPathAddr");
  }

  private JsonNode json(String file) throws IOException {
    return PlainJson.MAPPER.readTree(saved().resolve(file).toFile());
  }

  /** Hard-links the live files. An earlier backup stays if the engine is already deleting them. */
  void keep() throws IOException {
    Path next = root.resolve("swarm.skep.new");
    Directories.delete(next);
    for (Path file : Directories.walk(live()).reversed()) {
      Path link = next.resolve(live().relativize(file));
      if (Files.isDirectory(file)) {
        Files.copy(file, link, StandardCopyOption.COPY_ATTRIBUTES);
      } else if (Files.isRegularFile(file)) {
        linkOrCopy(link, file);
      }
    }
    if (isWhole(next) && isWhole(live())) {
      for (Path each : Directories.walk(next)) {
        Directories.sync(each);
      }
      Directories.delete(kept);
      dropLinks();
      Directories.move(next, linked());
    }
    Directories.delete(next);
    if (!isWhole(linked())) {
      throw new CommandFailed("cannot keep " + live() + ", so the engine stays in Docker Swarm");
    }
  }

  /** Copies if the directory is a separate file system. Safe, as all tasks have stopped. */
  private static void linkOrCopy(Path link, Path file) throws IOException {
    if (Files.getAttribute(file, "unix:dev")
        .equals(Files.getAttribute(Directories.parent(link), "unix:dev"))) {
      Files.createLink(link, file);
    } else {
      Files.copy(file, link, StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  /** Moves the backup to where the Skep daemon can delete it; copies across file systems. */
  void putAway() throws IOException {
    if (Files.exists(linked()) && !Files.exists(kept)) {
      try {
        Directories.move(linked(), kept);
      } catch (AtomicMoveNotSupportedException otherDisk) {
        Path next = kept.resolveSibling(kept.getFileName() + ".new");
        Directories.delete(next);
        copy(linked(), next);
        Directories.move(next, kept);
      }
    }
    dropLinks();
  }

  void dropLinks() throws IOException {
    Directories.delete(linked());
  }

  /** Restores by copying, because the engine deletes its directory if it cannot resume. */
  void restore() throws IOException {
    if (!isWhole(live())) {
      copy(saved(), live());
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Path options = from.resolve(OPTIONS);
    for (Path file : Directories.walk(from).reversed()) {
      Path copy = to.resolve(from.relativize(file));
      if (!file.equals(options) && !Files.isDirectory(copy)) {
        Files.copy(
            file, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        Directories.sync(copy);
      }
    }
    // Written last, because a starting engine takes this file as the sign of a swarm.
    AtomicFile.replace(to.resolve(OPTIONS), Files.readAllBytes(options), AtomicFile.PRIVATE);
  }
}
