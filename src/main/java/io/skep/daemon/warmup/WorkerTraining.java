package io.skep.daemon.warmup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The training run for the start-up cache of a worker, which a daemon outside of a swarm uses too.
 * A worker joins a swarm and runs simulated tasks, and then a manager joins. The leader is another
 * process, so that the classes that only it needs stay out of the cache.
 */
public final class WorkerTraining {
  private static final String MANAGER = "manager";

  /** Long enough for a heartbeat and a round of the gossip. */
  private static final Duration REST = Duration.ofSeconds(2);

  private WorkerTraining() {}

  /**
   * Runs the training. The arguments are those of {@link StartupCacheTraining}, and a JVM option
   * for the manager, which may be empty.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path folder = StartupCacheTraining.begin(arguments);
    Process process = launch(folder, arguments[2]);
    try (TrainingNode manager = TrainingNode.of(process, folder, MANAGER)) {
      TrainingNode worker = TrainingNode.start(folder, "worker");
      if (process.inputReader(StandardCharsets.UTF_8).lines().noneMatch(MANAGER::equals)) {
        throw new IOException("the manager ended with status " + process.waitFor());
      }
      manager.found();
      worker.get("/_ping");
      worker.join(manager, "Worker");
      manager.post("/services/create", TrainingNode.service("joined", 6));
      Thread.sleep(REST);
      manager.delete("/services/joined");
      worker.get("/info");
      TrainingNode follower = TrainingNode.start(folder, "follower");
      follower.join(manager, "Manager");
      follower.get("/info");
      follower.get("/swarm");
      Thread.sleep(REST);
    }
    System.exit(0);
  }

  private static Process launch(Path folder, String option) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:+UseCompactObjectHeaders",
            "-XX:TieredStopAtLevel=1"));
    if (!option.isEmpty()) {
      command.add(option);
    }
    command.addAll(
        List.of(
            "-cp",
            System.getProperty("java.class.path"),
            Manager.class.getName(),
            folder.toString()));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }

  /** The manager's process, which ends with the one that started it. */
  public static final class Manager {
    private Manager() {}

    /** Runs a daemon in the given directory. */
    @SuppressWarnings("SystemOut") // the other process waits for this line
    public static void main(String[] arguments) throws IOException {
      var _ = TrainingNode.start(Path.of(arguments[0]), MANAGER);
      System.out.println(MANAGER);
      System.out.flush();
      System.in.transferTo(OutputStream.nullOutputStream());
      Runtime.getRuntime().halt(0);
    }
  }
}
