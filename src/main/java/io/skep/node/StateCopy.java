package io.skep.node;

import io.skep.files.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second copy of {@code state.json}, which replaces the first if that is damaged or gone. A node
 * cannot find its swarm without the file, although all its data may be whole.
 */
final class StateCopy {
  private static final Logger LOG = LoggerFactory.getLogger(StateCopy.class);
  private static final String COPY = SwarmState.FILE + ".kept";

  private StateCopy() {}

  /** Makes both files the same. Call it while no daemon uses the directory. */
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
   * An earlier release changes the role without the copy. A member without its journal would found
   * a second Raft group.
   */
  private static boolean fits(SwarmState copy, Path swarm) {
    return !copy.member() || Files.exists(JournalPlace.folder(swarm));
  }

  /** Copies the file after it has changed. If that fails, no outdated copy stays. */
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

  /** The state, if its file is whole. */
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
