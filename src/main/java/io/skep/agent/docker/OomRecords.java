package io.skep.agent.docker;

import io.skep.agent.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds OOM kills in the systemd journal. With cgroup v2, systemd removes a container's cgroup as
 * soon as it is empty, often before the engine has read the OOM kill from it. The engine then sets
 * no flag and sends no event, but systemd has logged the kill.
 */
final class OomRecords {
  private static final Logger LOG = LoggerFactory.getLogger(OomRecords.class);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

  /** Matches the message "A process of this unit has been killed by the OOM killer". */
  private static final String OOM_KILL_MESSAGE = "MESSAGE_ID=fe6faa94e7774663a0da52717891d8ef";

  private OomRecords() {}

  /** Whether the journal has an OOM kill for the container; false on a host without systemd. */
  static boolean wasKilled(String container) {
    if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
      return false;
    }
    String unit = "UNIT=docker-" + container + ".scope";
    List<String> query =
        List.of("journalctl", "-q", "-n", "1", "-o", "cat", "_PID=1", OOM_KILL_MESSAGE, unit);
    try {
      Process reader =
          new ProcessBuilder(query).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      try {
        return reader.waitFor(QUERY_TIMEOUT) && reader.getInputStream().read() >= 0;
      } finally {
        reader.destroyForcibly();
      }
    } catch (IOException e) {
      LOG.debug("cannot read the journal of systemd: {}", e.toString());
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted while the journal of systemd was read", e);
    }
  }
}
