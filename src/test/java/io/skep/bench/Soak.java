package io.skep.bench;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.Main;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Restarts tasks on three managers with containers in memory and an archive, and fails if anything
 * keeps growing. Arguments: a new directory, the minutes, and optionally the number of restarts.
 */
public final class Soak {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final int SAMPLES = 60;

  /** From one start of a slot's task to the next, with a margin. */
  private static final double SECONDS_PER_RESTART = 2.8;

  /** The log may keep a sixteenth of its events, so that its limit is reached early. */
  private static final long KEPT_BYTES_PER_RESTART = 200;

  private final List<ScaleManager> managers = new ArrayList<>();
  private final Map<String, Trend> trends = new TreeMap<>();

  private Soak() {}

  /** Runs it. */
  public static void main(String[] args) throws Exception {
    if (args.length < 2
        || args.length > 3
        || !Stream.of(args).skip(1).allMatch(each -> each.matches("[1-9][0-9]{0,8}"))
        || Files.exists(Path.of(args[0]))) {
      OUT.println(
          "arguments: "
              + List.of(args)
              + " (expected: NEW-DIRECTORY MINUTES [RESTARTS], by default 100000 restarts)");
      System.exit(2);
    }
    Soak soak = new Soak();
    boolean passed;
    try {
      passed =
          soak.run(
              Path.of(args[0]).toAbsolutePath(),
              Duration.ofMinutes(Long.parseLong(args[1])),
              args.length > 2 ? Long.parseLong(args[2]) : 100_000);
    } finally {
      soak.managers.forEach(ScaleManager::close);
    }
    OUT.println(passed ? "passed" : "FAILED");
    System.exit(passed ? 0 : 1);
  }

  private boolean run(Path dir, Duration time, long wanted) throws Exception {
    BenchArchive archive = BenchArchive.in(dir);
    long limit = Math.max(1 << 20, wanted * KEPT_BYTES_PER_RESTART);
    List<String> options = new ArrayList<>(archive.options());
    options.add("-Dskep.retention.size=" + (limit >> 10) + "KiB");
    options.add(
        "-Dskep.raft-journal.checkpoint-bytes=" + (Math.min(limit, 32 << 20) >> 10) + "KiB");
    start(dir, options);
    ScaleManager first = managers.getFirst();
    first.skep("export", "--out", dir + "/start.gz").orThrow();
    create("loop", (long) Math.ceil(wanted * SECONDS_PER_RESTART / time.toSeconds()));
    long begun = System.nanoTime();
    long restarts = 0;
    for (int sample = 1; sample <= SAMPLES; sample++) {
      create("passing", 1);
      TimeUnit.NANOSECONDS.sleep(begun + time.toNanos() / SAMPLES * sample - System.nanoTime());
      restarts = sample(sample);
      first.api().send("DELETE", "/services/passing", "");
    }
    OUT.printf("%-22s %6s %6s %6s%n", "peak in each third", "1st", "2nd", "3rd");
    trends.values().forEach(OUT::println);
    first.skep("export", "--out", dir + "/end.gz").orThrow();
    Ran verified =
        LocalDaemon.run(
            Main.commandLine(),
            "verify",
            dir + "/end.gz",
            "--against",
            dir + "/start.gz",
            "--archive",
            "" + archive.directory(),
            "--key-file",
            "" + archive.key());
    OUT.print(verified.out() + verified.err());
    OUT.printf("%,d restarts (expected: at least %,d)%n", restarts, wanted);
    return restarts >= wanted
        && verified.exit() == 0
        && trends.values().stream().noneMatch(Trend::keepsGrowing);
  }

  private void start(Path dir, List<String> options) throws IOException {
    for (int number = 1; number <= 3; number++) {
      managers.add(ScaleManager.usual(dir, number, options));
      if (number == 1) {
        managers.getFirst().init();
      } else {
        managers.getLast().join(managers.getFirst());
      }
    }
    UnixHttp api = managers.getFirst().api();
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(
            () -> {
              for (JsonNode node : api.json("GET", "/nodes", "")) {
                api.send(
                    "POST",
                    "/nodes/"
                        + node.path("ID").asText()
                        + "/update?version="
                        + node.at("/Version/Index"),
                    "" + node.withObject("/Spec").put("Availability", "active"));
              }
              return true;
            });
  }

  private void create(String name, long replicas) throws IOException {
    managers
        .getFirst()
        .api()
        .send(
            "POST",
            "/services/create",
            """
        {"Name":"%s","Mode":{"Replicated":{"Replicas":%d}},"TaskTemplate":{"ContainerSpec":{"Image":"%s"},"RestartPolicy":{"Delay":1000000000}}}
        """
                .formatted(name, replicas, ScaleManager.CRASHING));
  }

  /** Asks what operators ask, takes the figures, and returns the restarts so far. */
  private long sample(int sample) throws IOException {
    long restarts = 0;
    StringBuilder line = new StringBuilder();
    for (ScaleManager manager : managers) {
      manager.skep("why", "loop").orThrow();
      restarts += (long) manager.metric("skep_task_start_duration_seconds_count");
      String name = "m" + (managers.indexOf(manager) + 1);
      line.append(
          "  %s %d %d %d %d"
              .formatted(
                  name,
                  note(name + " live heap, MB", 4, manager.heapMegabytes()),
                  note(name + " threads", 4, manager.count("task")),
                  note(name + " open files", 16, manager.count("fd")),
                  note(name + " disk, MB", 8, manager.diskMegabytes())));
    }
    OUT.printf(
        "%2d/%d: %,7d restarts; heap, threads, files, disk:%s%n", sample, SAMPLES, restarts, line);
    return restarts;
  }

  private long note(String name, long slack, long value) {
    trends
        .computeIfAbsent(name, _ -> new Trend(name, slack, new ArrayList<>()))
        .samples()
        .add(value);
    return value;
  }
}
