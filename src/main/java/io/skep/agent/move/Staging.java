package io.skep.agent.move;

import io.skep.agent.copy.Trees;
import io.skep.files.AtomicFile;
import io.skep.files.Directories;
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
 * Where the receiver keeps the copies of one move until they get their names.
 *
 * <p>That is the directory of a volume {@code skep-incoming-MOVE}, beside its {@code _data}. So the
 * copies are on the file system of the volumes, no container can mount them, and a user can see and
 * remove what a lost move has left. The volume has driver options, as {@code docker volume prune}
 * spares those that have.
 */
record Staging(HostVolumes host, String move) {
  private static final Map<String, String> UNMOUNTABLE =
      Map.of("type", "none", "o", "bind", "device", "/dev/null/skep-incoming");

  /**
   * How far the passes have come.
   *
   * @param version that of the latest pass that has begun
   * @param complete whether that was a last pass, and has put everything on the disk
   * @param labels those of each volume that the sender has, once the copy is complete
   * @param copied the sender's ID of each volume of which a whole pass has arrived
   * @param orphaned whether the sender has since lost one of those, so that the copies must stay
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

  private String name() {
    return "skep-incoming-" + move;
  }

  private Path folder() {
    return host.folder().resolve(name()).resolve("staged");
  }

  /** Makes it, if it is missing. */
  void create() throws IOException {
    host.create(name(), UNMOUNTABLE, Map.of(HostVolumes.MOVE, move, HostVolumes.KIND, "incoming"));
    if (!Files.isDirectory(folder())) {
      Files.createDirectory(
          folder(),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
  }

  /** The copy of a volume; it is gone once it has its name. */
  Path copy(String volume) {
    return folder().resolve("copies").resolve(volume);
  }

  boolean hasFiles(String volume) throws IOException {
    return Files.exists(copy(volume)) && !Trees.isEmpty(copy(volume));
  }

  Path pool(String volume) {
    return folder().resolve("pools").resolve(volume);
  }

  /** Empty before the first pass, and after somebody has removed it. */
  Optional<State> state() throws IOException {
    try {
      byte[] stored = Files.readAllBytes(folder().resolve("state.json"));
      return Optional.of(StoredJson.MAPPER.readValue(stored, State.class));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  void write(State state) throws IOException {
    AtomicFile.replace(
        folder().resolve("state.json"),
        StoredJson.MAPPER.writeValueAsBytes(state),
        AtomicFile.PRIVATE);
  }

  /** Removes it with all copies. The state goes first, so that no part counts as complete. */
  void delete() throws IOException {
    if (Files.deleteIfExists(folder().resolve("state.json"))) {
      Directories.sync(folder());
    }
    Trees.delete(folder());
    host.removeIfUnused(name());
  }
}
