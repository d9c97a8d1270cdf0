package io.skep.node;

import io.skep.external.files.AtomicFile;
import io.skep.model.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Caches on disk which Skep release's default behavior the swarm uses, as the managers last
 * reported it, for a node that has no copy of the swarm's state. A release is identified by the
 * number of its storage format.
 */
public final class StoredDefaults {
  private final Path file;
  private volatile int format;

  /** Falls back to 0.4.0, because managers before 0.5.0 do not report their defaults. */
  public StoredDefaults(Path swarmDir) {
    this.file = swarmDir.resolve("defaults");
    try {
      format = Integer.parseInt(Files.readString(file).strip());
    } catch (IOException | NumberFormatException _) {
      format = Release.V0_4.format();
    }
  }

  public int format() {
    return format;
  }

  /** Records that the leader runs release 0.3.0 or an earlier one; all have the same defaults. */
  public void setToVersion030() {
    set(Release.V0_3.format());
  }

  public void set(int reported) {
    if (reported != format) {
      format = reported;
      try {
        AtomicFile.replace(
            file, (reported + "\n").getBytes(StandardCharsets.US_ASCII), AtomicFile.PUBLIC);
      } catch (IOException _) {
        // Ignored, because the managers report the value again after a restart.
      }
    }
  }
}
