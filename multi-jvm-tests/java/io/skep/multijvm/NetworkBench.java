package io.skep.multijvm;

import io.skep.multijvm.traffic.ContainerResolver;
import io.skep.multijvm.traffic.Exchange;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.NetworkNamespace;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * The overlay networks of Skep and Docker Swarm in one run: {@code skep bench-network [ROUNDS]}.
 * Each has two hosts, and a client on one reaches a server on the other. Needs root. The machine's
 * speed drifts, so each measure is taken briefly on both sides right after one another, in
 * alternating order, and the ratio is the median of those pairs. The first rounds warm up.
 *
 * <p>The virtual IPs of Docker Swarm need IPVS in the kernel, and are left out where it is missing.
 */
public final class NetworkBench {
  private static final int PORT = 7000;
  private static final int STARTS = 3;
  private static final int WARM_UP = 20;
  private static final String TASK = "the task";
  private static final String VIRTUAL_IP = "the virtual IP";

  /** Lets the daemons finish what their start has left to do. */
  private static final Duration REST = Duration.ofSeconds(10);

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final String name;
  private final DockerCli api;
  private final EngineHost near;
  private final EngineHost far;
  private final Map<String, List<Double>> seen = new LinkedHashMap<>();
  private final Map<String, Exchange> ways = new LinkedHashMap<>();

  private NetworkNamespace client;

  private NetworkBench(String name, DockerCli api, EngineHost near, EngineHost far) {
    this.name = name;
    this.api = api;
    this.near = near;
    this.far = far;
  }

  private enum Measure {
    THROUGHPUT,
    CONNECTIONS,
    LATENCY
  }

  private interface Measurement {
    double take() throws IOException;
  }

  /** Runs all of it, some minutes with 200 rounds. */
  public static void main(String[] arguments) throws InterruptedException {
    int rounds = arguments.length == 0 ? 200 : Integer.parseInt(arguments[0]);
    Lan lan = Lan.start();
    List<EngineHost> hosts = new ArrayList<>();
    for (String host : List.of("skep1", "skep2", "swarm1", "swarm2")) {
      hosts.add(EngineHost.start(host, lan, "", 0));
    }
    DockerCli skep = SkepDaemon.start(hosts.get(0)).docker();
    join(skep, hosts.get(0), SkepDaemon.start(hosts.get(1)).docker(), hosts.get(1));
    DockerCli swarm = hosts.get(2).docker();
    join(swarm, hosts.get(2), hosts.get(3).docker(), hosts.get(3));
    List<NetworkBench> sides =
        List.of(
            new NetworkBench("Skep", skep, hosts.get(0), hosts.get(1)),
            new NetworkBench("Swarm", swarm, hosts.get(2), hosts.get(3)));
    for (NetworkBench side : sides) {
      side.prepare();
    }
    Thread.sleep(REST);
    for (int round = -WARM_UP; round <= rounds; round++) {
      for (Measure measure : Measure.values()) {
        for (String way : List.of(TASK, VIRTUAL_IP)) {
          for (NetworkBench side : round % 2 == 0 ? sides : sides.reversed()) {
            side.measure(measure, way);
          }
        }
      }
      if (round == 0) {
        sides.forEach(side -> side.seen.clear());
      }
    }
    for (int start = 0; start < STARTS; start++) {
      sides.forEach(NetworkBench::firstAnswer);
    }
    table(sides.get(0).seen, sides.get(1).seen);
    hosts.forEach(EngineHost::close);
    lan.close();
    System.exit(0);
  }

  private static void join(DockerCli first, EngineHost at, DockerCli second, EngineHost there) {
    first.ok("swarm", "init", "--advertise-addr", at.address());
    second.join(first, "worker", "--advertise-addr", there.address(), at.address());
  }

  private void prepare() {
    api.ok("network", "create", "-d", "overlay", "bench");
    serve("server", "worker", "exec sleep 100000");
    serve("client", "manager", "exec sleep 100000");
    NetworkNamespace.ofContainer(far, await(far, "server"))
        .thread("server", () -> Exchange.serve(PORT))
        .start();
    client = NetworkNamespace.ofContainer(near, await(near, "client"));
    String task = inside(() -> reached("tasks.server", PORT));
    String virtual = inside(() -> firstOf("server"));
    for (Map.Entry<String, String> way : Map.of(TASK, task, VIRTUAL_IP, virtual).entrySet()) {
      Exchange exchange = new Exchange(new InetSocketAddress(way.getValue(), PORT));
      try {
        inside(exchange::connectionsPerSecond);
        ways.put(way.getKey(), exchange);
      } catch (IllegalStateException e) {
        System.out.println(name + " does not lead to " + way.getKey() + ": " + e.getCause());
      }
    }
  }

  private static String firstOf(String host) throws IOException {
    return ContainerResolver.addresses(host).getFirst();
  }

  private interface Question<T> {
    T ask() throws IOException;
  }

  /** Asks in the client's network. */
  private <T> T inside(Question<T> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    client
        .thread(
            "client",
            () -> {
              try {
                answer.complete(question.ask());
              } catch (IOException e) {
                answer.completeExceptionally(e);
              }
            })
        .start();
    try {
      return answer.join();
    } catch (CompletionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  private void serve(String service, String role, String command) {
    List<String> words = new ArrayList<>(List.of("service", "create", "-q", "--detach"));
    words.addAll(List.of("--name", service, "--network", "bench"));
    words.addAll(List.of("--constraint", "node.role==" + role, "--stop-signal", "SIGKILL"));
    words.addAll(List.of("busybox", "sh", "-c", command));
    api.ok(words.toArray(String[]::new));
  }

  /** Returns the container of a service's task as soon as it runs. */
  private static String await(EngineHost host, String service) {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (System.nanoTime() < end) {
      List<String> found = host.docker().lines("ps", "-q", "--filter", "name=" + service);
      if (!found.isEmpty() && !found.getFirst().isBlank()) {
        return found.getFirst();
      }
    }
    throw new IllegalStateException("no task of " + service + " runs on " + host.name());
  }

  private void measure(Measure measure, String way) {
    Exchange exchange = ways.get(way);
    if (exchange != null) {
      switch (measure) {
        case THROUGHPUT -> note("MB/s to " + way, () -> exchange.bytesPerSecond() / 1e6);
        case CONNECTIONS -> note("new connections/s to " + way, exchange::connectionsPerSecond);
        case LATENCY -> note("µs for an answer of " + way, exchange::latencyMicros);
      }
    }
  }

  /** Creates a service whose name a client asks for, and connects to, until it answers. */
  private void firstAnswer() {
    long created = System.nanoTime();
    serve("fresh", "worker", "exec httpd -f -p 80");
    inside(() -> reached("tasks.fresh", 80));
    Instant answered = Instant.now();
    double seconds = (System.nanoTime() - created) / 1e9;
    String started =
        far.docker().ok("inspect", "-f", "{{.State.StartedAt}}", await(far, "fresh")).strip();
    note("s from `service create` to the first answer", () -> seconds);
    note(
        "ms from the container's start to it",
        () -> Duration.between(Instant.parse(started), answered).toNanos() / 1e6);
    api.ok("service", "rm", "fresh");
    while (!far.docker().ok("ps", "-q", "--filter", "name=fresh").isBlank()) {
      LockSupport.parkNanos(POLL_NANOS); // Its end must not disturb what is measured next.
    }
  }

  /** Returns the address of a name as soon as it takes a connection. */
  private static String reached(String host, int port) throws IOException {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      try (Socket socket = new Socket()) {
        String address = firstOf(host);
        socket.connect(new InetSocketAddress(address, port), 100);
        return address;
      } catch (IOException e) {
        if (System.nanoTime() > end) {
          throw e;
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  private void note(String what, Measurement measurement) {
    double value = inside(measurement::take);
    seen.computeIfAbsent(what, key -> new ArrayList<>()).add(value);
  }

  private static void table(Map<String, List<Double>> skep, Map<String, List<Double>> swarm) {
    System.out.println("\n| median | Skep | Docker Swarm | ratio (95%) |\n|---|---|---|---|");
    skep.forEach(
        (what, values) -> {
          double ours = median(values);
          double theirs = median(swarm.getOrDefault(what, List.of()));
          String beside =
              Double.isNaN(theirs)
                  ? "not measured | -"
                  : String.format(Locale.ROOT, "%.2f | %s", theirs, ratio(values, swarm.get(what)));
          System.out.printf(Locale.ROOT, "| %s | %.2f | %s |%n", what, ours, beside);
        });
  }

  /** The median of the pairs' ratios, and the ranks that hold the true one with 95 percent. */
  private static String ratio(List<Double> ours, List<Double> theirs) {
    List<Double> pairs =
        IntStream.range(0, ours.size())
            .mapToObj(i -> ours.get(i) / theirs.get(i))
            .sorted()
            .toList();
    int outside = Math.max(0, (int) (pairs.size() / 2.0 - 0.98 * Math.sqrt(pairs.size())) - 1);
    return String.format(
        Locale.ROOT,
        "%.3f (%.3f to %.3f)",
        median(pairs),
        pairs.get(outside),
        pairs.reversed().get(outside));
  }

  private static double median(List<Double> values) {
    double[] sorted = values.stream().mapToDouble(Double::doubleValue).toArray();
    Arrays.sort(sorted);
    return sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2];
  }
}
