package io.skep.multijvm.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Takes the same {@link Survey} of Docker Swarm and of Skep, and holds the answers against those on
 * record. The two run side by side, because most of the time is spent waiting.
 */
record Comparison(Path system, Path deb, Path logs) {
  private static final Path RECORD = Path.of("multi-jvm-tests/host/answers.txt");

  /** Prints the differences between the two; returns whether all answers are as recorded. */
  boolean run() throws IOException, InterruptedException {
    List<String> lines;
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      Future<Map<String, String>> swarm = threads.submit(() -> survey("swarm", null));
      Future<Map<String, String>> skep = threads.submit(() -> survey("skep", deb));
      lines = table(swarm.get(), skep.get());
    } catch (ExecutionException e) {
      System.out.println(e.getMessage());
      return false;
    }
    Path written = Files.write(logs.resolve(RECORD.getFileName()), lines);
    lines.stream().filter(line -> line.contains(" | ")).forEach(System.out::println);
    List<String> recorded =
        Files.readAllLines(RECORD).stream().filter(line -> !line.startsWith("#")).toList();
    if (!lines.equals(recorded)) {
      System.out.println(written + " differs from " + RECORD + ":");
      lines.stream().filter(line -> !recorded.contains(line)).forEach(System.out::println);
    }
    return lines.equals(recorded);
  }

  private Map<String, String> survey(String title, @Nullable Path installed) throws IOException {
    try (Site site = new Site(title, Profile.NETWORKD, system)) {
      try {
        if (installed == null) {
          site.formWithDocker();
        } else {
          site.formWith(installed);
        }
        return new Survey(site).run();
      } finally {
        site.saveLogs(logs);
      }
    }
  }

  private static List<String> table(Map<String, String> swarm, Map<String, String> skep) {
    List<String> lines = new ArrayList<>();
    swarm.forEach(
        (question, answer) -> {
          String other = skep.get(question);
          lines.add(question + " -> " + answer + (answer.equals(other) ? "" : " | " + other));
        });
    return lines;
  }
}
