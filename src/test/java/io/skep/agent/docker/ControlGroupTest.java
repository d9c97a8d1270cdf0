package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.ContainerUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ControlGroupTest {
  @TempDir Path root;

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void readsVersionTwoAlsoIfTheProcessIsInAGroupBelow() throws IOException {
    write("proc/7/cgroup", "0::/system.slice/docker-abc.scope/init.scope\n");
    String group = "sys/fs/cgroup/system.slice/docker-abc.scope/";
    write(group + "cpu.stat", "usage_usec 25\nuser_usec 20\n");
    write(group + "memory.current", "1000\n");
    write(group + "memory.stat", "active_file 1\ninactive_file 300\n");
    assertThat(ControlGroup.of(root, 7, "abc").orElseThrow().read())
        .isEqualTo(new ContainerUsage(25_000, 700, false));
    assertThat(ControlGroup.of(root, 7, "def")).as("the process of another").isEmpty();
  }

  @Test
  void prefersVersionOneOnAHostWithBoth() throws IOException {
    write("proc/7/cgroup", "4:memory:/docker/abc\n2:cpu,cpuacct:/docker/abc\n0::/docker/abc\n");
    write("sys/fs/cgroup/cpuacct/docker/abc/cpuacct.usage", "25\n");
    write("sys/fs/cgroup/memory/docker/abc/memory.usage_in_bytes", "1000\n");
    write(
        "sys/fs/cgroup/memory/docker/abc/memory.stat",
        "inactive_file 1\ntotal_inactive_file 300\n");
    assertThat(ControlGroup.of(root, 7, "abc").orElseThrow().read())
        .isEqualTo(new ContainerUsage(25, 700, false));
  }
}
