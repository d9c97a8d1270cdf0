package io.skep.multijvm;

import io.skep.testbed.DockerCli;
import io.skep.testbed.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;

/**
 * Measures how a range of published ports delays the update of another service on the same node:
 * {@code skep bench-port-ranges [ROUNDS]}. An update lasts from the command until the new task
 * answers at its published port. The ranges take turns, and medians are printed. Needs root.
 */
public final class PortRangeBench {
  private static final int UPDATES = 3;
  private static final String NONE = "none";
  private static final List<String> RANGES =
      List.of(
          NONE, "10001-11000:10001-11000", "10001-20000:10001-20000", "10001-20000:20001-30000");

  /** Answers with its host name, and ends at once when it is told to. */
  private static final String WEB =
      "trap exit TERM; hostname > /tmp/index.html; httpd -h /tmp; sleep 9999 & wait";

  private final Swarm swarm = Swarm.start("ranges", 1);
  private final DockerCli docker = swarm.docker(0);
  private final NetworkNamespace host;

  private PortRangeBench() {
    String onHost =
        swarm.host(0).docker().ok("run", "-d", "--network", "host", "busybox", "sleep", "9999");
    host = NetworkNamespace.ofContainer(swarm.host(0), onHost);
    docker.ok("network", "create", "-d", "overlay", "back");
    create("web", "8080:80", "--network", "back");
  }

  /** Runs all of it, with three rounds unless another number is given. */
  public static void main(String[] arguments) throws Exception {
    int rounds = arguments.length == 0 ? 3 : Integer.parseInt(arguments[0]);
    PortRangeBench bench = new PortRangeBench();
    try {
      bench.run(rounds);
    } finally {
      bench.swarm.close();
    }
    System.exit(0);
  }

  private void run(int rounds) throws Exception {
    Map<String, List<Double>> updates = new LinkedHashMap<>();
    Map<String, List<Double>> starts = new LinkedHashMap<>();
    for (int i = 0; i < UPDATES; i++) {
      update(); // Warms up.
    }
    for (int round = 0; round < rounds; round++) {
      for (String range : RANGES) {
        long began = System.nanoTime();
        if (range.equals(NONE)) {
          create("other", "8081:80");
        } else {
          create("other", "8081:80", "--publish", range + "/udp");
        }
        awaitOther(8081, "");
        starts.computeIfAbsent(range, key -> new ArrayList<>()).add(since(began));
        for (int i = 0; i < UPDATES; i++) {
          updates.computeIfAbsent(range, key -> new ArrayList<>()).add(update());
        }
        docker.ok("service", "rm", "other");
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(this::isOtherGone);
      }
    }
    System.out.println("| UDP ports | their service answers, ms | update of another, ms | ratio |");
    System.out.println("|---|---|---|---|");
    for (String range : RANGES) {
      double took = median(updates.get(range));
      System.out.printf(
          Locale.ROOT,
          "| %s | %.0f | %.0f | %.2f |%n",
          range,
          median(starts.get(range)),
          took,
          took / median(updates.get(NONE)));
    }
  }

  private boolean isOtherGone() {
    return swarm.host(0).docker().ok("ps", "-aq", "--filter", "name=other").isEmpty();
  }

  private void create(String name, String port, String... options) {
    List<String> command = new ArrayList<>(List.of("service", "create", "-d", "--name", name));
    command.addAll(List.of("--no-resolve-image", "--update-monitor", "1ms", "--publish", port));
    command.addAll(List.of(options));
    command.addAll(List.of("busybox", "sh", "-c", WEB));
    docker.ok(command.toArray(String[]::new));
  }

  private double update() throws Exception {
    String before = awaitOther(8080, "");
    long began = System.nanoTime();
    docker.ok("service", "update", "-d", "--force", "web");
    awaitOther(8080, before);
    return since(began);
  }

  /** Returns the host name of the task behind a port, once it is not this one. */
  private String awaitOther(int port, String name) throws Exception {
    Callable<String> waiting =
        () ->
            Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(2))
                .until(() -> ask(port), answer -> !answer.isEmpty() && !answer.equals(name));
    FutureTask<String> answer = new FutureTask<>(waiting);
    host.thread("client", answer).start();
    return answer.get();
  }

  private static String ask(int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 50);
      socket.setSoTimeout(500);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return answer.contains("200 OK") ? answer.substring(answer.indexOf("\r\n\r\n")).strip() : "";
    } catch (IOException noTask) {
      return "";
    }
  }

  private static double since(long began) {
    return (System.nanoTime() - began) / 1e6;
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }
}
