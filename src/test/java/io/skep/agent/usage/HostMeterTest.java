package io.skep.agent.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.AgentAnswer;
import io.skep.protocol.HostLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostMeterTest {
  @TempDir Path proc;

  @Test
  void cachesAreNotCountedAndEachVisibleDiskIsListedOnce()
      throws IOException, InterruptedException {
    Files.writeString(proc.resolve("loadavg"), "1.50 0.75 0.25 2/345 678\n");
    Files.writeString(
        proc.resolve("meminfo"), "MemTotal:  8 kB\nMemFree:  1 kB\nMemAvailable:  5 kB\n");
    List<Path> directories =
        List.of(proc.resolve("hidden"), proc, Files.createDirectory(proc.resolve("data")));
    HostLoad host = (HostLoad) new HostMeter(proc).read(directories);
    assertThat(host).isEqualTo(new HostLoad(List.of(1.5, 0.75, 0.25), 3072, 8192, host.disks()));
    assertThat(host.disks()).extracting(HostLoad.Disk::path).containsExactly(proc.toString());
  }

  @Test
  void aHostWithoutTheFiguresSaysSoEachTime() throws IOException, InterruptedException {
    Files.writeString(proc.resolve("meminfo"), "");
    HostMeter meter = new HostMeter(proc);
    assertThat(List.of(meter.read(List.of()), meter.read(List.of())))
        .containsOnly(new AgentAnswer.Unable("it cannot read its load: meminfo lacks MemTotal"));
  }
}
