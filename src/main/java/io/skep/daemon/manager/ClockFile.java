package io.skep.daemon.manager;

import io.skep.command.SwarmClock;
import io.skep.external.files.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the base of a {@link SwarmClock}: its offset from the host's monotonic time. With it, a
 * restarted daemon can distinguish a change of the wall clock from elapsed time. Like the monotonic
 * time, the base is valid only until the host reboots.
 */
final class ClockFile {
  private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  private ClockFile() {}

  static SwarmClock open(Path swarmDir, InstantSource wallClock) {
    Path file = swarmDir.resolve("clock");
    return new SwarmClock(wallClock, System::nanoTime, read(file), base -> write(file, base));
  }

  private static OptionalLong read(Path file) {
    try {
      String[] fields = Files.readString(file).strip().split(" ", 2);
      return fields.length == 2 && fields[0].equals(bootId())
          ? OptionalLong.of(Long.parseLong(fields[1]))
          : OptionalLong.empty();
    } catch (IOException | NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  private static void write(Path file, long base) {
    try {
      byte[] line = (bootId() + " " + base + "\n").getBytes(StandardCharsets.UTF_8);
      AtomicFile.replace(file, line, AtomicFile.PRIVATE);
    } catch (IOException e) {
      LOG.debug("{} is not written, so the next daemon trusts the time of day", file, e);
    }
  }

  private static String bootId() throws IOException {
    return Files.readString(BOOT_ID).strip();
  }
}
