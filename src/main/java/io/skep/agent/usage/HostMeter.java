package io.skep.agent.usage;

import io.skep.model.image.DiskUse;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.HostLoad;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures the load, memory and disks of the whole host. Thread-safe. */
public final class HostMeter {
  private final Path procDirectory;

  /** Allows one read at a time, so that a hung disk does not block a thread per request. */
  private final Semaphore readPermit = new Semaphore(1);

  public HostMeter(Path procDirectory) {
    this.procDirectory = procDirectory;
  }

  /** Returns the host's load and the usage of the directories' file systems, each once. Blocks. */
  public AgentAnswer read(List<Path> directories) throws InterruptedException {
    if (!readPermit.tryAcquire(1, TimeUnit.SECONDS)) {
      return new AgentAnswer.Unable("one of its disks does not answer");
    }
    try {
      String meminfo = Files.readString(procDirectory.resolve("meminfo"));
      long total = bytes(meminfo, "MemTotal");
      return new HostLoad(
          Stream.of(Files.readString(procDirectory.resolve("loadavg")).split(" ", -1))
              .limit(3)
              .map(Double::valueOf)
              .toList(),
          total - bytes(meminfo, "MemAvailable"),
          total,
          disks(directories));
    } catch (IOException | NumberFormatException e) {
      return new AgentAnswer.Unable("it cannot read its load: " + e.getMessage());
    } finally {
      readPermit.release();
    }
  }

  private static long bytes(String meminfo, String name) throws IOException {
    Matcher line = Pattern.compile(name + ": *(\\d+) kB").matcher(meminfo);
    if (!line.find()) {
      throw new IOException("meminfo lacks " + name);
    }
    return Long.parseLong(line.group(1)) << 10;
  }

  private static List<HostLoad.Disk> disks(List<Path> directories) throws IOException {
    Set<Object> devices = new HashSet<>();
    List<HostLoad.Disk> disks = new ArrayList<>();
    for (Path path : directories) {
      File file = path.toFile();
      long size = file.getTotalSpace();
      if (size > 0 && devices.add(Files.getAttribute(path, "unix:dev"))) {
        disks.add(
            new HostLoad.Disk(
                path.toString(), new DiskUse(size - file.getFreeSpace(), file.getUsableSpace())));
      }
    }
    return disks;
  }
}
