package io.skep.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RawClient;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.testbed.EngineHost;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Measures how soon a daemon with a heap of 512 MiB refuses what is above a limit, and how the time
 * for what is below grows at ten times the size. Needs root; run it with {@code ./skep
 * bench-limits}.
 */
public final class LimitsBench {
  private static final int ROUNDS = 3;
  private static final int USUAL = 1_000;
  private static final String NOWHERE = "\"Constraints\":[\"node.labels.none==1\"]";

  private final ListenAddress address;
  private final UnixHttp api;

  private LimitsBench(ListenAddress address, UnixHttp api) {
    this.address = address;
    this.api = api;
  }

  private interface Work {
    void run() throws Exception;
  }

  /** Runs all measurements, which takes some three minutes. */
  public static void main(String[] arguments) throws Exception {
    try (EngineHost host = EngineHost.start("bench-limits");
        SkepDaemon daemon = SkepDaemon.prepared(host, host.folder().resolve("data"))) {
      daemon.environment("JAVA_TOOL_OPTIONS", "-Xmx512m");
      daemon.restart();
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      try (UnixHttp api = new UnixHttp(daemon.uri())) {
        LimitsBench bench =
            new LimitsBench(DaemonOptions.parseAddress("host", daemon.uri().toString()), api);
        bench.refusals();
        bench.growth();
      }
    }
  }

  private void refusals() throws Exception {
    System.out.println("| Request | Status | Milliseconds | Answer |");
    refusal("100,000,000 replicas", "", service("a:1", "", replicas(100_000_000)));
    refusal("The same as a plan", "?dryRun=true", service("a:1", "", replicas(100_000_000)));
    refusal("50,000 replicas", "", service("a:1", "", replicas(50_000)));
    refusal("A label of 6 MiB", "", service("a:1", "y".repeat(6 << 20), replicas(0)));
    refusal("JSON that is nested 100,000 times", "", "[".repeat(100_000));
    List<RawClient> idle = new ArrayList<>();
    try {
      while (idle.size() < 2_048) {
        idle.add(RawClient.connect(address));
        idle.getLast().get("/_ping");
      }
      refusal("Connection 2,049 of one client", "", "");
    } finally {
      idle.forEach(RawClient::close);
    }
  }

  private void refusal(String what, String query, String body) throws Exception {
    double[] times = new double[ROUNDS];
    RawClient.Answer[] answer = new RawClient.Answer[1];
    String request =
        "POST /services/create%s HTTP/1.1\r\nHost: d\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(query, body.length(), body);
    for (int round = 0; round < ROUNDS; round++) {
      try (RawClient client = RawClient.connect(address)) {
        times[round] = timed(() -> answer[0] = client.send(request).answer("POST"));
      }
    }
    System.out.printf(
        "| %s | %d | %s | %s |%n",
        what, answer[0].status(), new Samples(times), answer[0].body().strip());
  }

  private void growth() throws Exception {
    life(USUAL);
    List<Map<String, Double>> usual = new ArrayList<>();
    List<Map<String, Double>> large = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      usual.add(life(USUAL));
      large.add(life(10 * USUAL));
    }
    System.out.println("| Milliseconds | 1,000 tasks | 10,000 tasks | Ratio |");
    for (String what : usual.getFirst().keySet()) {
      Samples few = new Samples(usual.stream().mapToDouble(each -> each.get(what)).toArray());
      Samples many = new Samples(large.stream().mapToDouble(each -> each.get(what)).toArray());
      System.out.printf(
          Locale.ROOT, "| %s | %s | %s | %.1f |%n", what, few, many, many.median() / few.median());
    }
  }

  /** Takes a service whose tasks find no node through its life. */
  private Map<String, Double> life(int size) throws Exception {
    Map<String, Double> times = new LinkedHashMap<>();
    String job = "\"ReplicatedJob\":{\"MaxConcurrent\":1,\"TotalCompletions\":" + size + "}";
    times.put(
        "Plan a job that runs one task at a time",
        timed(() -> plan("/services/create?", service("a:1", "", job).replace(NOWHERE, ""))));
    times.put(
        "Create a service, until each task says why it waits",
        timed(
            () -> {
              api.send("POST", "/services/create", service("a:1", "", replicas(size)));
              awaitTasks(tasks -> tasks.findValues("Err").size() == size);
            }));
    times.put("List its tasks", timed(() -> api.send("GET", "/tasks", "")));
    long version = api.json("GET", "/services/big", "").at("/Version/Index").asLong();
    times.put(
        "Plan an update of one task at a time",
        timed(
            () ->
                plan(
                    "/services/big/update?version=" + version + "&",
                    service("a:2", "", replicas(size)))));
    times.put(
        "Remove it, until its tasks are gone",
        timed(
            () -> {
              api.send("DELETE", "/services/big", "");
              awaitTasks(JsonNode::isEmpty);
            }));
    return times;
  }

  private void plan(String path, String spec) throws IOException {
    if (!api.json("POST", path + "dryRun=true", spec).path("whole").asBoolean()) {
      throw new IllegalStateException("the plan is not whole: " + path);
    }
  }

  /** Pauses for long enough that the lists take a small part of the time. */
  private void awaitTasks(Predicate<JsonNode> done) throws IOException, InterruptedException {
    for (long begun = System.nanoTime(); !done.test(api.json("GET", "/tasks", "")); ) {
      TimeUnit.NANOSECONDS.sleep((System.nanoTime() - begun) / 5);
    }
  }

  private static String replicas(int count) {
    return "\"Replicated\":{\"Replicas\":" + count + "}";
  }

  private static String service(String image, String label, String mode) {
    String update = mode.contains("Job") ? "" : "\"UpdateConfig\":{\"Parallelism\":1},";
    return """
        {"Name":"big","Labels":{"x":"%s"},"Mode":{%s},%s\
        "TaskTemplate":{"ContainerSpec":{"Image":"%s"},"Placement":{%s}}}"""
        .formatted(label, mode, update, image, NOWHERE);
  }

  private static double timed(Work work) throws Exception {
    long begun = System.nanoTime();
    work.run();
    return (System.nanoTime() - begun) / 1e6;
  }
}
