package io.skep.node;

import io.skep.files.AtomicFile;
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
  private static final String COPY = SwarmState.FILE + ".kept";

  private StateCopy() {}

  /** Restores the file from its copy, or updates the copy. No daemon may use the directory. */
  static void repair(Path swarm) {
    if (Files.exists(swarm.resolve(SwarmState.LEFT))) {
      return;
    }
    Path file = swarm.resolve(SwarmState.FILE);
    Optional<SwarmState> state = parsed(file);
    Optional<SwarmState> copy = parsed(swarm.resolve(COPY));
    if (state.isPresent() && !state.equals(copy)) {
      keep(swarm);
    } else if (state.isEmpty() && copy.filter(kept -> fits(kept, swarm)).isPresent()) {
      try {
        AtomicFile.replace(file, Files.readAllBytes(swarm.resolve(COPY)), AtomicFile.PRIVATE);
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
  private static boolean fits(SwarmState copy, Path swarm) {
    return !copy.member() || Files.exists(JournalPlace.folder(swarm));
  }

  /** Updates the copy after the file has changed. On failure, no outdated copy remains. */
  static void keep(Path swarm) {
    Path copy = swarm.resolve(COPY);
    try {
      Files.deleteIfExists(copy);
      AtomicFile.replace(
          copy, Files.readAllBytes(swarm.resolve(SwarmState.FILE)), AtomicFile.PRIVATE);
    } catch (IOException e) {
      LOG.debug("could not write {}", copy, e);
    }
  }

  /** Returns the state in {@code state.json}; empty if the file is missing or damaged. */
  static Optional<SwarmState> readable(Path swarm) {
    return parsed(swarm.resolve(SwarmState.FILE));
  }

  private static Optional<SwarmState> parsed(Path file) {
    try {
      return Optional.of(SwarmState.parse(file));
    } catch (IOException damagedOrMissing) {
      return Optional.empty();
    }
  }
}
