package io.skep.bench;

import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.audit.retention.RetentionSettings;
import io.skep.external.files.Directories;
import io.skep.node.JournalLocation;
import io.skep.node.SwarmState;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Compares a swarm of a million events with an older one. Arguments: a directory, whose logs are
 * kept for the next run; the events of the older swarm; the minutes after which its log ends even
 * with fewer; and optionally {@code --no-archive}.
 */
public final class AgeBench {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final int ROUNDS = 3;
  private static final Duration PATIENCE = Duration.ofMinutes(30);
  private static final Duration SETTLING = Duration.ofSeconds(20);

  private final Path dir;
  private final BenchArchive archive;
  private final List<String> options;
  private final Map<String, List<Double>> results = new LinkedHashMap<>();
  private final Map<Integer, ScaleManager> running = new TreeMap<>();

  private AgeBench(Path dir, boolean archives) throws IOException, GeneralSecurityException {
    this.dir = dir;
    this.archive = BenchArchive.in(dir);
    this.options = archives ? archive.options() : List.of();
  }

  /** Runs it. */
  public static void main(String[] args) throws Exception {
    boolean archives = args.length == 3;
    if (!String.join(" ", List.of(args).subList(Math.min(1, args.length), args.length))
        .matches("[0-9]{1,12} [0-9]{1,5}( --no-archive)?")) {
      OUT.println(
          "arguments: " + List.of(args) + " (expected: DIRECTORY EVENTS MINUTES [--no-archive])");
      System.exit(2);
    }
    AgeBench young = new AgeBench(Path.of(args[0], "young").toAbsolutePath(), archives);
    AgeBench old = new AgeBench(Path.of(args[0], "old").toAbsolutePath(), archives);
    try {
      young.prepare(1_000_000, PATIENCE);
      old.prepare(Long.parseLong(args[1]), Duration.ofMinutes(Long.parseLong(args[2])));
      for (int round = 0; round < ROUNDS; round++) {
        young.measure();
        old.measure();
      }
    } finally {
      young.stop();
      old.stop();
    }
    young.results.forEach(
        (what, values) ->
            OUT.printf(
                Locale.ROOT,
                "| %s | %.2f | %.2f | %.2f |%n",
                what,
                median(values),
                median(old.results.get(what)),
                median(old.results.get(what)) / median(values)));
    System.exit(0);
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  /** Leaves a manager with that many events in the directory {@code aged}. */
  private void prepare(long events, Duration limit) throws Exception {
    if (!Files.exists(dir.resolve("aged"))) {
      ScaleManager first = start(1);
      first.init();
      create(first, "oldest");
      stop();
      Properties given = new Properties();
      options.forEach(
          option ->
              given.put(
                  option.substring(2, option.indexOf('=')),
                  option.substring(option.indexOf('=') + 1)));
      Config skep =
          ConfigFactory.parseProperties(given).withFallback(ConfigFactory.load()).getConfig("skep");
      AgedManager.age(
          dir.resolve("m1"),
          RetentionSettings.of(skep),
          events,
          System.nanoTime() + limit.toNanos());
      ScaleManager aged = start(1);
      awaitWrite(aged);
      // The nodes of the crash loops do not exist, and would be declared down during the rounds.
      for (int node = 0; node < CrashLoops.NODES; node++) {
        aged.api().send("DELETE", "/nodes/n" + node + "?force=true", "");
      }
      Thread.sleep(SETTLING);
      stop();
      Files.move(dir.resolve("m1"), dir.resolve("aged"));
    }
    OUT.printf("%s: %s events%n", dir, Files.readString(dir.resolve("m1.events")).strip());
  }

  private void measure() throws Exception {
    for (int number = 1; number <= 3; number++) {
      Directories.delete(dir.resolve("m" + number));
    }
    Ran.of(PATIENCE, List.of("cp", "-a", dir + "/aged", dir + "/m1")).orThrow();
    timed("Restart until the first write, s", () -> awaitWrite(start(1)));
    stop();
    deleteCheckpoints(1);
    timed("The same without checkpoints, s", () -> awaitWrite(start(1)));
    ScaleManager first = running.get(1);
    timed(
        "`skep why` of each service, s",
        () -> {
          for (String name : first.api().json("GET", "/services", "").findValuesAsText("ID")) {
            first.api().send("GET", "/skep/v1/why/service/" + name + "?told=true", "");
          }
        });
    timed(
        "Backup, s",
        () -> first.skep("backup", dir + "/backup", "-R", "" + archive.recipients()).orThrow());
    note("Live heap, MB", (double) first.heapMegabytes());
    note("Data directory, MB", (double) first.diskMegabytes());
    for (int number = 2; number <= 3; number++) {
      ScaleManager next = start(number);
      timed(
          "A new manager votes and has read the log, s",
          () -> {
            join(next, first);
            awaitRead(next, first);
          });
      awaitWrite(next);
    }
    running.remove(1).close();
    timed("Failover until the next write, s", () -> awaitWrite(running.get(2)));
    failOverToReader();
    stop();
  }

  /** The follower with the lowest id stands for election first, so that one has to read its log. */
  private void failOverToReader() throws Exception {
    awaitRead(start(1), running.get(2));
    int leader = running.get(2).leads() ? 2 : running.get(3).leads() ? 3 : 1;
    List<Integer> followers =
        running.keySet().stream()
            .filter(number -> number != leader)
            .sorted(
                Comparator.comparing(
                    number -> SwarmState.read(swarm(number)).orElseThrow().nodeId()))
            .toList();
    running.remove(followers.getFirst()).close();
    deleteCheckpoints(followers.getFirst());
    start(followers.getFirst());
    running.remove(leader).close();
    timed(
        "The same beside a manager that still reads the log, s",
        () -> awaitWrite(running.get(followers.getLast())));
  }

  private Path swarm(int number) {
    return dir.resolve("m" + number + "/swarm");
  }

  private void deleteCheckpoints(int number) throws IOException {
    Directories.delete(JournalLocation.journalDir(swarm(number)).resolve("views"));
  }

  private static void awaitRead(ScaleManager manager, ScaleManager ahead) throws IOException {
    double written = ahead.metric("skep_view_index");
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> manager.metric("skep_view_index") >= written);
  }

  /** The join goes on in the background if it takes long. */
  private void join(ScaleManager next, ScaleManager first) {
    try {
      next.join(first);
    } catch (IOException | RuntimeException late) {
      OUT.println(late.getMessage());
    }
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptions()
        .until(
            () ->
                first.api().json("GET", "/nodes", "").findValuesAsText("Reachability").stream()
                        .filter("reachable"::equals)
                        .count()
                    == running.size());
  }

  private static void awaitWrite(ScaleManager manager) {
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptions()
        .until(() -> create(manager, "s" + System.nanoTime()).length > 0);
  }

  private static byte[] create(ScaleManager manager, String name) throws IOException {
    return manager
        .api()
        .send(
            "POST",
            "/services/create",
            """
        {"Name":"%s","Mode":{"Replicated":{"Replicas":0}},"TaskTemplate":{"ContainerSpec":{"Image":"a"}}}
        """
                .formatted(name));
  }

  private interface Work {
    void run() throws Exception;
  }

  private void timed(String what, Work work) throws Exception {
    long begun = System.nanoTime();
    work.run();
    note(what, (System.nanoTime() - begun) / 1e9);
  }

  private void note(String what, double value) {
    results.computeIfAbsent(what, _ -> new ArrayList<>()).add(value);
    OUT.printf(Locale.ROOT, "  %s: %s %.2f%n", dir.getFileName(), what, value);
  }

  private ScaleManager start(int number) throws IOException {
    running.put(number, ScaleManager.usual(dir, number, options));
    return running.get(number);
  }

  private void stop() {
    running.values().forEach(ScaleManager::close);
    running.clear();
  }
}
