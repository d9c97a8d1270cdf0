package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.ca.Identity;
import io.skep.ca.Pem;
import io.skep.cli.client.CommandFailed;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Backs up and restores the engine's {@code swarm} directory, which leaving Docker Swarm deletes.
 * The backup uses hard links, because a copy could miss the last entries of the Raft log. It begins
 * in {@code root} (the engine's data directory) and moves to {@code backupDir} after the migration.
 */
record SwarmDirectory(Path root, Path backupDir) {
  private static final String STATE_FILE = "docker-state.json";
  private static final String CERTIFICATE_FILE = "certificates/swarm-node.crt";

  private Path liveDir() {
    return root.resolve("swarm");
  }

  private Path linkDir() {
    return root.resolve("swarm.skep");
  }

  /** Returns the backup if there is one, or else the live directory. */
  private Path stateDir() {
    if (Files.exists(backupDir)) {
      return backupDir;
    }
    return Files.exists(linkDir()) ? linkDir() : liveDir();
  }

  private static boolean isComplete(Path swarm) {
    return Files.exists(swarm.resolve(STATE_FILE)) && Files.exists(swarm.resolve(CERTIFICATE_FILE));
  }

  void requireComplete() {
    if (!isComplete(stateDir()) && !isComplete(liveDir())) {
      throw new CommandFailed(
          "Docker Swarm's state is not in %s (expected: there, for root on the engine's host)"
              .formatted(stateDir()));
    }
  }

  /** Reads the node's identity from its certificate, as the engine's API may need a manager. */
  Identity node() throws IOException {
    Path file = stateDir().resolve(CERTIFICATE_FILE);
    return Identity.of(Pem.firstCertificate(Files.readString(file)))
        .orElseThrow(() -> new IOException(file + " names no node"));
  }

  String rootCertificate() throws IOException {
    return Files.readString(stateDir().resolve("certificates/swarm-root-ca.crt"));
  }

  /** Returns the manager addresses that the engine last knew. */
  List<String> managers() throws IOException {
    return readJson("state.json").findValuesAsText("addr");
  }

  /** Whether the node's TLS key is encrypted by autolock. */
  boolean isLocked() throws IOException {
    return Files.readString(stateDir().resolve("certificates/swarm-node.key"))
        .contains("ENCRYPTED");
  }

  ObjectNode addresses() throws IOException {
    return ((ObjectNode) readJson(STATE_FILE))
        .retain("ListenAddr", "AdvertiseAddr", "DataPathAddr");
  }

  private JsonNode readJson(String file) throws IOException {
    return PlainJson.MAPPER.readTree(stateDir().resolve(file).toFile());
  }

  /** Hard-links the live files; keeps an earlier backup if the engine is deleting those files. */
  void backUp() throws IOException {
    Path next = root.resolve("swarm.skep.new");
    Directories.delete(next);
    for (Path file : Directories.walk(liveDir()).reversed()) {
      Path link = next.resolve(liveDir().relativize(file));
      if (Files.isDirectory(file)) {
        Files.copy(file, link, StandardCopyOption.COPY_ATTRIBUTES);
      } else if (Files.isRegularFile(file)) {
        linkOrCopy(link, file);
      }
    }
    if (isComplete(next) && isComplete(liveDir())) {
      for (Path each : Directories.walk(next)) {
        Directories.sync(each);
      }
      Directories.delete(backupDir);
      deleteHardLinkBackup();
      Directories.move(next, linkDir());
    }
    Directories.delete(next);
    if (!isComplete(linkDir())) {
      throw new CommandFailed("cannot keep " + liveDir() + ", so the engine stays in Docker Swarm");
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
  void storeBackup() throws IOException {
    if (Files.exists(linkDir()) && !Files.exists(backupDir)) {
      try {
        Directories.move(linkDir(), backupDir);
      } catch (AtomicMoveNotSupportedException otherDisk) {
        Path next = backupDir.resolveSibling(backupDir.getFileName() + ".new");
        Directories.delete(next);
        copy(linkDir(), next);
        Directories.move(next, backupDir);
      }
    }
    deleteHardLinkBackup();
  }

  void deleteHardLinkBackup() throws IOException {
    Directories.delete(linkDir());
  }

  /** Restores by copying, because the engine deletes its directory if it cannot resume. */
  void restore() throws IOException {
    if (!isComplete(liveDir())) {
      copy(stateDir(), liveDir());
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Path stateFile = from.resolve(STATE_FILE);
    for (Path file : Directories.walk(from).reversed()) {
      Path copy = to.resolve(from.relativize(file));
      if (!file.equals(stateFile) && !Files.isDirectory(copy)) {
        Files.copy(
            file, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        Directories.sync(copy);
      }
    }
    // Written last, because a starting engine takes this file as the sign of a swarm.
    AtomicFile.replace(to.resolve(STATE_FILE), Files.readAllBytes(stateFile), AtomicFile.PRIVATE);
  }
}
