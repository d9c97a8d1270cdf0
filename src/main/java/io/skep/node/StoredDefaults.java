package io.skep.node;

import io.skep.files.AtomicFile;
import io.skep.model.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The defaults of the swarm as the managers last named them, for a node without a view. */
public final class StoredDefaults {
  private final Path file;
  private volatile int known;

  /** Reads them from the swarm's directory. No manager before 0.5.0 has named any. */
  public StoredDefaults(Path swarm) {
    this.file = swarm.resolve("defaults");
    try {
      known = Integer.parseInt(Files.readString(file).strip());
    } catch (IOException | NumberFormatException _) {
      known = Release.FOURTH.format();
    }
  }

  /** Returns the format of the release whose defaults they are. */
  public int get() {
    return known;
  }

  /** Notes that the leader runs release 0.3.0 or an earlier one, which have the same defaults. */
  public void setToThirdRelease() {
    set(Release.THIRD.format());
  }

  /** Keeps what a manager has said. */
  public void set(int defaults) {
    if (defaults != known) {
      known = defaults;
      try {
        AtomicFile.replace(
            file, (defaults + "\n").getBytes(StandardCharsets.US_ASCII), AtomicFile.PUBLIC);
      } catch (IOException _) {
        // After a restart, the managers name them again.
      }
    }
  }
}
