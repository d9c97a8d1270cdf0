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
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Three real managers with thousands of simulated workers: {@code skep bench-scale DIRECTORY
 * NODES:TASKS...}. The swarm grows to each of the sizes in turn. At the last one a service is
 * updated, a tenth of the nodes dies, and the leader is killed. Prints a row for each step.
 */
public final class ScaleBench {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  /** The replicas of the first service, which is updated, and of all others. */
  private static final int LARGE = 10_000;

  private static final int USUAL = 1_000;
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final List<ScaleManager> managers = new ArrayList<>();
  private final SimulatedNodes nodes;
  private int tasks;

  private ScaleBench(SimulatedNodes nodes) {
    this.nodes = nodes;
  }

  /** Runs it. The directory must be new, and keeps the data and the logs of the managers. */
  public static void main(String[] args) throws Exception {
    List<String> sizes = Stream.of(args).skip(1).toList();
    if (sizes.isEmpty() || !sizes.stream().allMatch(size -> size.matches("[1-9]\\d*:[1-9]\\d*"))) {
      throw new IllegalArgumentException(
          "arguments: " + List.of(args) + " (expected: DIRECTORY NODES:TASKS...)");
    }
    Path dir = Files.createDirectory(Path.of(args[0]).toAbsolutePath());
    try (SimulatedNodes nodes = new SimulatedNodes(dir)) {
      ScaleBench bench = new ScaleBench(nodes);
      bench.found(dir);
      for (String size : sizes) {
        String[] both = size.split(":", 2);
        bench.grow(Integer.parseInt(both[0]), Integer.parseInt(both[1]));
      }
      bench.disturb();
    }
    System.exit(0);
  }

  private void found(Path dir) throws IOException {
    for (int number = 1; number <= 3; number++) {
      managers.add(new ScaleManager(dir, number));
    }
    managers.get(0).init();
    managers.get(1).join(managers.get(0));
    managers.get(2).join(managers.get(0));
    OUT.println(
        "| step | seconds | result | processor seconds: each manager, workers | sessions lost | term |");
    OUT.println("|---|---|---|---|---|---|");
  }

  private void grow(int nodeCount, int taskCount) throws Exception {
    step(
        "to %,d nodes".formatted(nodeCount),
        () -> {
          nodes.growTo(nodeCount, leader());
          return "";
        });
    step(
        "idle",
        () -> {
          await().pollDelay(IDLE).forever().until(() -> true);
          return "";
        });
    step("to %,d tasks".formatted(taskCount), () -> deploy(taskCount));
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

  private String deploy(int count) throws IOException {
    long begun = System.nanoTime();
    int added = count - tasks;
    while (tasks < count) {
      int replicas = Math.min(count - tasks, tasks == 0 ? LARGE : USUAL);
      api()
          .send(
              "POST",
              "/services/create",
              """
       {"Name":"s%d","TaskTemplate":{"ContainerSpec":{"Image":"app:1"}},
        "Mode":{"Replicated":{"Replicas":%d}},"UpdateConfig":{"Parallelism":1000}}
       """
                  .formatted(tasks, replicas));
      tasks += replicas;
    }
    until(() -> nodes.running() >= tasks);
    return "%,.0f tasks/s".formatted(added / seconds(begun));
  }

  private void disturb() throws Exception {
    step("update of the first service", this::update);
    step(
        "a tenth of the nodes dies, to all tasks replaced",
        () -> {
          nodes.lose(nodes.size() / 10);
          until(() -> nodes.running() >= tasks);
          return down() + " nodes down";
        });
    step("the leader is killed, to all workers back", this::failOver);
    ScaleManager leader = leader();
    managers.remove(leader);
    OUT.printf(
        "heap of the leader: %,d MB, of the follower: %,d MB%n",
        leader.heapMegabytes(), managers.getFirst().heapMegabytes());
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
    until(() -> nodes.stopped() >= stopped + replicas && nodes.running() >= tasks);
    return "%,d replicas".formatted(replicas);
  }

  private String failOver() throws IOException {
    long term = nodes.term();
    long stopped = nodes.stopped();
    ScaleManager leader = leader();
    leader.close();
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
    Stream.concat(managers.stream().map(ScaleManager::process), Stream.of(ProcessHandle.current()))
        .forEach(process -> before.put(process, cpu(process)));
    long lost = nodes.lostSessions();
    long begun = System.nanoTime();
    String result = work.call();
    String used =
        before.entrySet().stream()
            .map(
                each ->
                    each.getKey().isAlive()
                        ? "%.1f"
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
