package io.skep.node;

import io.skep.external.files.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second copy of {@code state.json}, which replaces the first if that is damaged or missing. A
 * node cannot find its swarm without the file, even if all its other data is intact.
 */
final class SwarmStateCopy {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmStateCopy.class);
  private static final String COPY_FILE = SwarmState.FILE + ".kept";

  private SwarmStateCopy() {}

  /** Restores the file from its copy, or updates the copy. No Skep daemon may be running. */
  static void repair(Path swarmDir) {
    if (Files.exists(swarmDir.resolve(SwarmState.LEAVING_FILE))) { // The node has left the swarm.
      return;
    }
    Path file = swarmDir.resolve(SwarmState.FILE);
    Optional<SwarmState> state = tryParse(file);
    Optional<SwarmState> copy = tryParse(swarmDir.resolve(COPY_FILE));
    if (state.isPresent() && !state.equals(copy)) {
      update(swarmDir);
    } else if (state.isEmpty()
        && copy.filter(candidate -> isUsable(candidate, swarmDir)).isPresent()) {
      try {
        AtomicFile.replace(
            file, Files.readAllBytes(swarmDir.resolve(COPY_FILE)), AtomicFile.PRIVATE);
        LOG.warn("{} was damaged or missing; restored from its copy", file);
      } catch (IOException e) {
        LOG.warn("{} is damaged, and could not be restored: {}", file, e.toString());
      }
    }
  }

  /**
   * Rejects a copy that says "Raft member" when there is no journal, because the node would start a
   * second Raft group. Such a copy is stale: earlier releases change the role without updating it.
   */
  private static boolean isUsable(SwarmState copy, Path swarmDir) {
    return !copy.member() || Files.exists(JournalLocation.journalDir(swarmDir));
  }

  /** Updates the copy after the file has changed. On failure, no outdated copy remains. */
  static void update(Path swarmDir) {
    Path copy = swarmDir.resolve(COPY_FILE);
    try {
      Files.deleteIfExists(copy);
      AtomicFile.replace(
          copy, Files.readAllBytes(swarmDir.resolve(SwarmState.FILE)), AtomicFile.PRIVATE);
    } catch (IOException e) {
      LOG.debug("could not write {}", copy, e);
    }
  }

  static Optional<SwarmState> tryRead(Path swarmDir) {
    return tryParse(swarmDir.resolve(SwarmState.FILE));
  }

  private static Optional<SwarmState> tryParse(Path file) {
    try {
      return Optional.of(SwarmState.parse(file));
    } catch (IOException damagedOrMissing) {
      return Optional.empty();
    }
  }
}
