package io.skep.bench;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Three real managers with thousands of simulated workers: {@code skep bench-scale DIRECTORY
 * NODES:TASKS... [--defaults] [--beside CHECKOUT]}. The swarm grows to each of the sizes in turn.
 * At the last one the leader is killed, a service is updated, and a tenth of the nodes dies. Prints
 * a row for each step. Without {@code --defaults}, the managers are tuned for the largest swarms.
 *
 * <p>With {@code --beside}, the same workers then serve managers of another checkout, which {@code
 * mvn package} has built, up to the failover.
 */
public final class ScaleBench {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final Duration IDLE = Duration.ofSeconds(20);
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  private final List<ScaleManager> managers = new ArrayList<>();
  private final WorkerFleet nodes;
  private final ScaleLoad load = new ScaleLoad();
  private double leaderMillisPerTask;
  private double secondsUntilBack;

  private ScaleBench(WorkerFleet nodes) {
    this.nodes = nodes;
  }

  /** Runs the benchmark in a directory that does not exist yet. */
  public static void main(String[] args) throws Exception {
    List<String> words = new ArrayList<>(List.of(args));
    boolean withDefaults = words.remove("--defaults");
    Optional<String> other = Optional.empty();
    if (words.size() > 2 && words.get(words.size() - 2).equals("--beside")) {
      other = Optional.of(classPathOf(Path.of(words.removeLast())));
      words.removeLast();
    }
    List<String> sizes = words.stream().skip(1).toList();
    if (sizes.isEmpty() || !sizes.stream().allMatch(size -> size.matches("[1-9]\\d*:[1-9]\\d*"))) {
      throw new IllegalArgumentException(
          "arguments: "
              + List.of(args)
              + " (expected: DIRECTORY NODES:TASKS... [--defaults] [--beside CHECKOUT])");
    }
    Path dir = Files.createDirectory(Path.of(args[0]).toAbsolutePath());
    ScaleBench own = run(dir.resolve("own"), CLASS_PATH, sizes, true, withDefaults);
    if (other.isPresent()) {
      ScaleBench theirs = run(dir.resolve("other"), other.get(), sizes, false, withDefaults);
      OUT.printf(
          "beside the other: %.2f of the leader's processor time a task, %.2f of the failover%n",
          own.leaderMillisPerTask / theirs.leaderMillisPerTask,
          own.secondsUntilBack / theirs.secondsUntilBack);
    }
    System.exit(0);
  }

  /** The classes of a checkout, and then the libraries of the tests. */
  private static String classPathOf(Path checkout) {
    List<Path> built =
        List.of(checkout.resolve("target/skep.jar"), checkout.resolve("target/test-classes"));
    if (!built.stream().allMatch(Files::exists)) {
      throw new IllegalArgumentException(
          "--beside: " + checkout + " (expected: a checkout after mvn package -DskipTests)");
    }
    return Stream.concat(
            built.stream().map(Path::toString),
            Stream.of(CLASS_PATH.split(":")).filter(entry -> entry.endsWith(".jar")))
        .collect(Collectors.joining(":"));
  }

  private static ScaleBench run(
      Path dir, String classPath, List<String> sizes, boolean whole, boolean withDefaults)
      throws Exception {
    try (WorkerFleet nodes = new WorkerFleet(Files.createDirectory(dir), whole)) {
      ScaleBench bench = new ScaleBench(nodes);
      try {
        bench.found(dir, classPath, withDefaults);
        for (String size : sizes) {
          String[] both = size.split(":", 2);
          bench.grow(Integer.parseInt(both[0]), Integer.parseInt(both[1]));
        }
        bench.step("the leader is killed, to all workers back", bench::failOver);
        if (whole) {
          bench.disturb();
        }
      } finally {
        bench.managers.forEach(ScaleManager::close);
      }
      return bench;
    }
  }

  private void found(Path dir, String classPath, boolean withDefaults) throws IOException {
    for (int number = 1; number <= 3; number++) {
      managers.add(new ScaleManager(dir, number, classPath, withDefaults));
    }
    managers.get(0).init();
    managers.get(1).join(managers.get(0));
    managers.get(2).join(managers.get(0));
    OUT.println(
        "| step | seconds | result | processor seconds: each manager, workers | sessions lost |"
            + " term |");
    OUT.println("|---|---|---|---|---|---|");
  }

  private void grow(int nodeCount, int taskCount) throws Exception {
    step(
        "to %,d nodes".formatted(nodeCount),
        () -> {
          nodes.growTo(nodeCount, leader());
          return "";
        });
    step("to %,d tasks".formatted(taskCount), () -> deploy(taskCount));
    OUT.printf(
        "| live heap of each manager, MB | | %s | | | |%n",
        managers.stream().map(ScaleManager::heapMegabytes).toList());
    OUT.printf(
        "| data directory of each manager, MB | | %s | | | |%n",
        managers.stream().map(ScaleManager::diskMegabytes).toList());
    rest(); // The compilers and the checkpoint of the deployment have to finish first.
    step("idle", ScaleBench::rest);
    for (String path :
        List.of(
            "/nodes",
            "/services/s0",
            "/services?status=true",
            "/tasks?filters=" + filter("node", "w1"))) {
      step(
          "GET " + URLDecoder.decode(path, StandardCharsets.UTF_8),
          () -> "%,d bytes".formatted(api().send("GET", path, "").length));
    }
  }

  private static String rest() {
    await().pollDelay(IDLE).forever().until(() -> true);
    return "";
  }

  private String deploy(int count) throws IOException {
    long begun = System.nanoTime();
    int added = count - load.tasks();
    ProcessHandle leader = leader().process();
    Duration before = cpu(leader);
    long entries = nodes.entries();
    load.growTo(count, api());
    until(() -> nodes.running() >= load.tasks());
    leaderMillisPerTask = cpu(leader).minus(before).toMillis() / (double) added;
    return "%,.0f tasks/s, %.2f ms of the leader each; %,d network entries"
        .formatted(added / seconds(begun), leaderMillisPerTask, nodes.entries() - entries);
  }

  private void disturb() throws Exception {
    step("update of the first service", this::update);
    step(
        "a tenth of the nodes dies, to all tasks replaced",
        () -> {
          nodes.loseATenth();
          until(() -> nodes.running() >= load.tasks());
          return down() + " nodes down";
        });
  }

  private String update() throws IOException {
    JsonNode service = api().json("GET", "/services/s0", "");
    long replicas = service.at("/Spec/Mode/Replicated/Replicas").asLong();
    long stopped = nodes.stopped();
    api()
        .send(
            "POST",
            "/services/s0/update?version=" + service.at("/Version/Index"),
            service.path("Spec").toString().replace("app:1", "app:2"));
    until(() -> nodes.stopped() >= stopped + replicas && nodes.running() >= load.tasks());
    return "%,d replicas".formatted(replicas);
  }

  private String failOver() throws IOException {
    long term = nodes.term();
    long stopped = nodes.stopped();
    ScaleManager leader = leader();
    leader.close();
    long killed = System.nanoTime();
    managers.remove(leader);
    DoubleSummaryStatistics reads = new DoubleSummaryStatistics();
    AtomicInteger refused = new AtomicInteger();
    until(
        () -> {
          long begun = System.nanoTime();
          try {
            api().send("GET", "/services/s0", "");
            reads.accept(seconds(begun));
          } catch (IOException e) {
            refused.incrementAndGet();
          }
          return nodes.term() > term;
        });
    secondsUntilBack = seconds(killed);
    return "%d reads in %.2f s on average, at most %.1f s, %d refused; %d tasks stopped"
        .formatted(
            reads.getCount(),
            reads.getAverage(),
            reads.getMax(),
            refused.get(),
            nodes.stopped() - stopped);
  }

  private long down() throws IOException {
    return api()
        .json("GET", "/nodes", "")
        .valueStream()
        .filter(node -> node.at("/Status/State").asText().equals("down"))
        .count();
  }

  private ScaleManager leader() throws IOException {
    String address =
        api()
            .json("GET", "/nodes?filters=" + filter("role", "manager"), "")
            .valueStream()
            .filter(node -> node.at("/ManagerStatus/Leader").asBoolean())
            .findFirst()
            .orElseThrow()
            .at("/ManagerStatus/Addr")
            .asText();
    return managers.stream()
        .filter(each -> each.address().equals(address))
        .findFirst()
        .orElseThrow();
  }

  private UnixHttp api() {
    return managers.getFirst().api();
  }

  private static String filter(String key, String value) {
    return URLEncoder.encode("{\"%s\":[\"%s\"]}".formatted(key, value), StandardCharsets.UTF_8);
  }

  private void step(String name, Callable<String> work) throws Exception {
    Map<ProcessHandle, Duration> before = new LinkedHashMap<>();
    managers.forEach(each -> before.put(each.process(), cpu(each.process())));
    nodes.processes().forEach(process -> before.put(process, cpu(process)));
    long lost = nodes.lostSessions();
    long begun = System.nanoTime();
    String result = work.call();
    nodes.processes().forEach(process -> before.putIfAbsent(process, Duration.ZERO));
    String used =
        before.entrySet().stream()
            .map(
                each ->
                    each.getKey().isAlive()
                        ? "%.2f"
                            .formatted(cpu(each.getKey()).minus(each.getValue()).toMillis() / 1e3)
                        : "-")
            .collect(Collectors.joining(", "));
    OUT.printf(
        "| %s | %.2f | %s | %s | %d | %d |%n",
        name, seconds(begun), result, used, nodes.lostSessions() - lost, nodes.term());
  }

  private static Duration cpu(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private static void until(Callable<Boolean> done) {
    await().atMost(Duration.ofHours(1)).pollInterval(Duration.ofMillis(250)).until(done);
  }

  private static double seconds(long begun) {
    return (System.nanoTime() - begun) / 1e9;
  }
}
