package io.skep.multijvm;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * What people wait for, with Skep and with Docker Swarm in one run: {@code skep bench-waiting
 * [skep] [docker] [--parts commands,streams,joins,overload,units] [--installed LAUNCHER]}. Needs
 * root.
 */
public final class WaitingBench {
  private static final int ROUNDS = 5;
  private static final int LINES = 30_000;

  /** Prints lines of about 100 bytes, which compress no better than those of a web server. */
  private static final String ACCESS_LOG =
      """
      BEGIN { for (i = 0; i < %d; i++) printf \
      "10.0.%%d.%%d - - [01/Jan/2027:10:%%02d:%%02d +0000] GET /shop/items/%%08x?page=%%04d HTTP/1.1 200 %%05d\\n", \
      rand() * 255, rand() * 255, i / 600, i / 10 %% 60, rand() * 2e9, rand() * 99, rand() * 99999 }"""
          .formatted(LINES);

  private static final int THREADS_A_CORE = 8;
  private static final Duration BOOTED = Duration.ofSeconds(3);
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final Swarm swarm;
  private final Member manager;
  private final Member worker;
  private int joined;

  private WaitingBench(Swarm swarm) {
    this.swarm = swarm;
    this.manager = swarm.member("m1");
    this.worker = swarm.member("w1");
  }

  /** Runs it. */
  public static void main(String[] arguments) throws Exception {
    BenchOptions options = BenchOptions.apply(arguments);
    for (Member.Kind kind : options.kinds()) {
      try (Swarm swarm = Swarm.start(kind, 1, 1)) {
        new WaitingBench(swarm)
            .run(options.value("--parts", "commands,streams,joins,overload,units"));
      }
    }
    System.exit(0);
  }

  private void run(String parts) throws Exception {
    if (parts.contains("commands")) {
      commands();
    }
    if (parts.contains("streams")) {
      streams();
    }
    if (parts.contains("joins")) {
      joins("", ROUNDS, () -> () -> {});
    }
    if (parts.contains("overload")) {
      joins(", overloaded", 3, WaitingBench::overload);
    }
    if (parts.contains("units")) {
      joins(", overloaded, with the weights of the units", 3, this::overloadUnits);
    }
  }

  private void commands() {
    cpu("docker node ls", "docker -H " + manager.api() + " node ls");
    if (swarm.kind().isSkep()) {
      cpu("skep why NODE", "SKEP_NO_BUILD=1 \"$0\" why w1 -H " + manager.api());
      cpu("skep ps", "SKEP_NO_BUILD=1 \"$0\" ps -H " + manager.api());
    }
  }

  private void cpu(String what, String command) {
    String skep = BenchOptions.launcher();
    String timed =
        "TIMEFORMAT='%%3U %%3S'; time for each in 1 2 3 4; do %s >/dev/null || exit; done"
            .formatted(command);
    double[] seconds = new double[ROUNDS];
    Arrays.setAll(
        seconds,
        _ -> {
          Ran ran = Ran.of(LIMIT, List.of("bash", "-c", timed, skep));
          ran.orThrow();
          return Stream.of(ran.err().strip().lines().toList().getLast().split(" "))
                  .mapToDouble(Double::parseDouble)
                  .sum()
              / 4;
        });
    row(
        "CPU time of " + what + ", ms",
        new Times(DoubleStream.of(seconds).map(each -> 1000 * each).toArray()));
  }

  /** Swarm reaches only logs through a manager; for the others, its users go to the task's node. */
  private void streams() {
    DockerCli docker = swarm.docker(manager);
    docker.ok(
        "service",
        "create",
        "--quiet",
        "--name=big",
        "--no-resolve-image",
        "--stop-signal=KILL",
        "--constraint=node.role==worker",
        "busybox",
        "sh",
        "-c",
        "head -c 100000000 /dev/zero >/big; awk '%s'; sleep 10000".formatted(ACCESS_LOG));
    String container = worker.host().docker().ok("ps", "--quiet", "--filter=name=big");
    String there = "docker -H " + worker.host().engineUri();
    String here = "docker -H " + manager.api();
    String all = " | wc -l | grep -qx " + LINES;
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () ->
                Ran.of(LIMIT, List.of("sh", "-c", there + " logs " + container + all)).exit() == 0);
    elapsed("docker logs on the worker", there + " logs " + container + all);
    elapsed("docker service logs", here + " service logs --raw big" + all);
    for (String client : swarm.kind().isSkep() ? List.of(there, here) : List.of(there)) {
      String where = client.equals(there) ? " on the worker" : " on the manager";
      elapsed(
          "docker cp of 100 MB" + where,
          client + " cp " + container + ":/big - | wc -c | grep -q '^1000'");
      elapsed(
          "docker exec with 100 MB" + where,
          client + " exec " + container + " cat /big | wc -c | grep -qx 100000000");
      elapsed(
          "docker exec with " + LINES + " writes" + where,
          client
              + " exec "
              + container
              + " sh -c 'for i in $(seq "
              + LINES
              + "); do echo $i; done'"
              + all);
      elapsed("docker exec true" + where, client + " exec " + container + " true");
    }
    docker.ok("service", "rm", "big");
  }

  private void elapsed(String what, String script) {
    double[] seconds = new double[ROUNDS];
    Arrays.setAll(
        seconds,
        _ -> {
          long begun = System.nanoTime();
          Ran.of(LIMIT, List.of("sh", "-c", script)).orThrow();
          return (System.nanoTime() - begun) / 1e9;
        });
    row(what + ", s", new Times(seconds));
  }

  /** A join counts until the command has ended; one that it leaves to the background has failed. */
  private void joins(String how, int rounds, Callable<AutoCloseable> load) throws Exception {
    for (String role : List.of("worker", "manager")) {
      double[] seconds = new double[rounds];
      int late = 0;
      for (int round = 0; round < rounds; round++) {
        String name = role.charAt(0) + "x" + ++joined;
        Member next = swarm.boot(name);
        String token = swarm.docker(manager).ok("swarm", "join-token", "-q", role);
        Thread.sleep(BOOTED);
        try (AutoCloseable _ = load.call()) {
          long begun = System.nanoTime();
          Ran ran = swarm.askToJoin(name, token, manager);
          seconds[round] = (System.nanoTime() - begun) / 1e9;
          late += ran.exit() == 0 ? 0 : 1;
        }
        remove(next, role);
      }
      row("a " + role + "'s join" + how + ", s", new Times(seconds) + "; failed: " + late);
    }
  }

  private void remove(Member node, String role) {
    DockerCli docker = swarm.docker(manager);
    Awaitility.await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> swarm.node(manager, node.name()).filter(Node::isReady).isPresent());
    if (role.equals("manager")) {
      Awaitility.await()
          .atMost(LIMIT)
          .until(() -> docker.run("node", "demote", node.name()).exit() == 0);
    }
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> docker.run("node", "rm", "--force", node.name()).exit() == 0);
    swarm.discard(node.name());
  }

  private AutoCloseable overloadUnits() throws IOException {
    CpuGroups groups = new CpuGroups(swarm);
    AutoCloseable load = overload();
    return () -> {
      load.close();
      groups.close();
    };
  }

  /** Each spinning process has a session of its own, as the kernel shares the cores among these. */
  private static AutoCloseable overload() {
    List<Process> spinning = new ArrayList<>();
    try {
      for (int each = 0;
          each < THREADS_A_CORE * Runtime.getRuntime().availableProcessors();
          each++) {
        spinning.add(
            new ProcessBuilder(
                    "setsid",
                    "timeout",
                    "--foreground",
                    "" + LIMIT.toSeconds(),
                    "sh",
                    "-c",
                    "while :; do :; done")
                .start());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return () -> spinning.forEach(Process::destroy);
  }

  private void row(String what, Object value) {
    System.out.println(swarm.kind() + ": " + what + ": " + value);
  }
}
