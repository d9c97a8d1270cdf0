package io.skep.node;

import io.skep.external.files.AtomicFile;
import io.skep.model.Release;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the version of the swarm's storage format in a file on each manager, so that a release that
 * is too old stops before it opens the journal.
 */
public final class StoredFormat implements ViewListener {
  private static final Logger LOG = LoggerFactory.getLogger(StoredFormat.class);

  private final Path file;
  private int storedVersion = Release.V0_1.format(); // applies if there is no file

  /** Throws {@link StartupException} if this release cannot read the swarm in this directory. */
  public StoredFormat(Path swarmDir) {
    this.file = swarmDir.resolve("format");
    try {
      if (Files.exists(file)) {
        storedVersion = Integer.parseInt(Files.readString(file).strip());
      }
    } catch (NumberFormatException | CharacterCodingException e) {
      storedVersion = 0;
      LOG.warn("{} is damaged; it is written again from the swarm's events", file);
    } catch (IOException e) {
      throw new StartupException(file + ": " + e, e);
    }
    requireReadable(swarmDir, storedVersion);
  }

  public static void requireReadable(Path dataDir, int format) {
    if (format > Release.CURRENT.format()) {
      throw new StartupException(
          "%s has format %d (expected: at most %d for Skep %s): install the newer Skep that wrote it"
              .formatted(dataDir, format, Release.CURRENT.format(), Release.CURRENT.version()));
    }
  }

  @Override
  public synchronized void changed(SwarmView view, List<LoggedEvent> events) {
    if (view.storageFormat() > storedVersion) {
      storedVersion = view.storageFormat();
      try {
        AtomicFile.replace(
            file, (storedVersion + "\n").getBytes(StandardCharsets.UTF_8), AtomicFile.PRIVATE);
      } catch (IOException e) {
        LOG.warn("could not write {}; the next start tries again", file, e);
      }
    }
  }
}
