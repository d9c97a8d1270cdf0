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
final class StateCopy {
  private static final Logger LOG = LoggerFactory.getLogger(StateCopy.class);
  private static final String COPY_FILE = SwarmState.FILE + ".kept";

  private StateCopy() {}

  /** Restores the file from its copy, or updates the copy. No Skep daemon may be running. */
  static void repair(Path swarm) {
    if (Files.exists(swarm.resolve(SwarmState.LEFT_FILE))) { // The node has left the swarm.
      return;
    }
    Path file = swarm.resolve(SwarmState.FILE);
    Optional<SwarmState> state = tryParse(file);
    Optional<SwarmState> copy = tryParse(swarm.resolve(COPY_FILE));
    if (state.isPresent() && !state.equals(copy)) {
      update(swarm);
    } else if (state.isEmpty()
        && copy.filter(candidate -> isUsable(candidate, swarm)).isPresent()) {
      try {
        AtomicFile.replace(file, Files.readAllBytes(swarm.resolve(COPY_FILE)), AtomicFile.PRIVATE);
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
  private static boolean isUsable(SwarmState copy, Path swarm) {
    return !copy.member() || Files.exists(JournalLocation.journalDir(swarm));
  }

  /** Updates the copy after the file has changed. On failure, no outdated copy remains. */
  static void update(Path swarm) {
    Path copy = swarm.resolve(COPY_FILE);
    try {
      Files.deleteIfExists(copy);
      AtomicFile.replace(
          copy, Files.readAllBytes(swarm.resolve(SwarmState.FILE)), AtomicFile.PRIVATE);
    } catch (IOException e) {
      LOG.debug("could not write {}", copy, e);
    }
  }

  /** Returns the state in {@code state.json}; empty if the file is missing or damaged. */
  static Optional<SwarmState> tryRead(Path swarm) {
    return tryParse(swarm.resolve(SwarmState.FILE));
  }

  private static Optional<SwarmState> tryParse(Path file) {
    try {
      return Optional.of(SwarmState.parse(file));
    } catch (IOException damagedOrMissing) {
      return Optional.empty();
    }
  }
}
