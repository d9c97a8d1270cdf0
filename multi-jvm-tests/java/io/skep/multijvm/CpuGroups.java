package io.skep.multijvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Gives the daemons and engines of a swarm the control groups that their systemd units would. */
final class CpuGroups implements AutoCloseable {
  private static final Path V1 = Path.of("/sys/fs/cgroup/cpu");
  private static final boolean IS_V1 = Files.exists(V1.resolve("cpu.shares"));
  private static final Path ROOT = IS_V1 ? V1 : V1.getParent();
  private static final String WEIGHT_KEY = "CPUWeight=";
  private static final int DEFAULT_WEIGHT = 100;
  private static final int DEFAULT_SHARES = 1024;

  private final List<Path> groups = new ArrayList<>();

  CpuGroups(Swarm swarm) throws IOException {
    for (Member member : swarm.members()) {
      add(member.host().engineProcess().orElseThrow(), DEFAULT_WEIGHT);
      if (swarm.kind().isSkep()) {
        add(member.process().orElseThrow(), weightOfUnit());
      }
    }
  }

  private static int weightOfUnit() throws IOException {
    return Files.readAllLines(Path.of("deploy/skep.service")).stream()
        .filter(line -> line.startsWith(WEIGHT_KEY))
        .map(line -> Integer.parseInt(line.substring(WEIGHT_KEY.length())))
        .findFirst()
        .orElse(DEFAULT_WEIGHT);
  }

  private void add(ProcessHandle process, int weight) throws IOException {
    Path group = Files.createDirectory(ROOT.resolve("skep-bench-" + process.pid()));
    groups.add(group);
    Files.writeString(
        group.resolve(IS_V1 ? "cpu.shares" : "cpu.weight"),
        "" + (IS_V1 ? weight * DEFAULT_SHARES / DEFAULT_WEIGHT : weight));
    Files.writeString(group.resolve("cgroup.procs"), "" + process.pid());
  }

  @Override
  public void close() throws IOException {
    for (Path group : groups) {
      for (List<String> left = processes(group); !left.isEmpty(); left = processes(group)) {
        for (String pid : left) {
          release(pid);
        }
      }
      Files.delete(group);
    }
  }

  private static List<String> processes(Path group) throws IOException {
    return Files.readAllLines(group.resolve("cgroup.procs"));
  }

  private static void release(String pid) throws IOException {
    try {
      Files.writeString(ROOT.resolve("cgroup.procs"), pid);
    } catch (IOException e) {
      if (Files.exists(Path.of("/proc", pid))) {
        throw e;
      }
    }
  }
}
