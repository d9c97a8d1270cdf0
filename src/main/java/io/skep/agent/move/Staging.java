package io.skep.agent.move;

import io.skep.agent.copy.Trees;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.model.Immutable;
import io.skep.model.json.StoredJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;

/**
 * The place where the receiving node keeps the copies of one move (a transfer of local volumes
 * between nodes) until they become real volumes. The files arrive in passes, like runs of rsync.
 *
 * <p>The copies are in the directory of a volume {@code skep-incoming-MOVE}, next to its {@code
 * _data}. So they are on the file system of the volumes, no container can mount them, and a user
 * can see and remove the remains of a lost move. The volume has driver options, because {@code
 * docker volume prune} skips such volumes.
 */
record Staging(HostVolumes host, String moveId) {
  private static final Map<String, String> UNMOUNTABLE_OPTIONS =
      Map.of("type", "none", "o", "bind", "device", "/dev/null/skep-incoming");

  /**
   * The progress of the copy.
   *
   * @param version the log index of the event that caused the latest pass
   * @param complete whether that pass was a final one, and has synced everything to disk
   * @param labels the labels of each of the sender's volumes, once the copy is complete
   * @param copied the sender's ID of each volume for which a pass has finished
   * @param orphaned whether the sender has since lost such a volume, so that the copies must stay
   */
  record State(
      long version,
      boolean complete,
      Map<String, Map<String, String>> labels,
      Map<String, String> copied,
      boolean orphaned) {
    static final State NONE = new State(-1, false, Map.of(), Map.of(), false);

    State {
      copied = Immutable.sortedOrEmpty(copied);
    }
  }

  private String volumeName() {
    return "skep-incoming-" + moveId;
  }

  private Path directory() {
    return host.volumesRoot().resolve(volumeName()).resolve("staged");
  }

  void create() throws IOException {
    host.create(
        volumeName(),
        UNMOUNTABLE_OPTIONS,
        Map.of(HostVolumes.MOVE_LABEL, moveId, HostVolumes.KIND_LABEL, "incoming"));
    if (!Files.isDirectory(directory())) {
      Files.createDirectory(
          directory(),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
  }

  /** The directory of a volume's staged copy; gone once the copy is the real volume. */
  Path copyDirectory(String volume) {
    return directory().resolve("copies").resolve(volume);
  }

  boolean hasFiles(String volume) throws IOException {
    return Files.exists(copyDirectory(volume)) && !Trees.isEmpty(copyDirectory(volume));
  }

  /** Holds extra hard links to a copy's files, so that a file renamed on the sender is reused. */
  Path hardLinkDirectory(String volume) {
    return directory().resolve("pools").resolve(volume);
  }

  /** Returns empty before the first pass, and if somebody has removed the staging volume. */
  Optional<State> state() throws IOException {
    try {
      byte[] stored = Files.readAllBytes(directory().resolve("state.json"));
      return Optional.of(StoredJson.MAPPER.readValue(stored, State.class));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  void write(State state) throws IOException {
    AtomicFile.replace(
        directory().resolve("state.json"),
        StoredJson.MAPPER.writeValueAsBytes(state),
        AtomicFile.PRIVATE);
  }

  /** Deletes everything. The state goes first, so that a partial copy never counts as complete. */
  void delete() throws IOException {
    if (Files.deleteIfExists(directory().resolve("state.json"))) {
      Directories.sync(directory());
    }
    Trees.delete(directory());
    host.removeIfUnused(volumeName());
  }
}
