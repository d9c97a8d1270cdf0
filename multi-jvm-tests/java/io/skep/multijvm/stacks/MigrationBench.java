package io.skep.multijvm.stacks;

import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;

/**
 * {@code skep bench-migration [ROUNDS]}: how long a site is down by a restart of the engines under
 * Docker Swarm, by the move to Skep and by the way back; see {@code docs/dev/benchmarks.md}.
 */
public final class MigrationBench {
  private static final Path SITE = Path.of("multi-jvm-tests/migration/site.yaml");
  private static final Duration PROBE_PAUSE = Duration.ofMillis(100);

  private final MovingSwarm swarm;

  private MigrationBench(MovingSwarm swarm) {
    this.swarm = swarm;
  }

  /** Measures on one host and on three. */
  public static void main(String[] arguments) {
    int rounds = arguments.length == 0 ? 3 : Integer.parseInt(arguments[0]);
    for (List<String> hosts : List.of(List.of(Site.MANAGER), Site.HOSTS)) {
      try (MovingSwarm swarm = new MovingSwarm(hosts)) {
        new MigrationBench(swarm).run(rounds);
      }
    }
  }

  private void run(int rounds) {
    swarm.start();
    Images images = Images.of(Stack.read("postgres").services());
    swarm.names().forEach(name -> images.load(Site.MANAGER, swarm.engine(name)));
    swarm.docker().ok("stack", "deploy", "--resolve-image=never", "-c", SITE.toString(), "site");
    System.out.printf(
        "%d hosts, engine %s%n",
        swarm.names().size(), swarm.docker().ok("version", "-f", "{{.Server.Version}}"));
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      double restart =
          downtime(() -> Threads.each(swarm.names(), it -> swarm.host(it).restartEngine()));
      swarm.plan();
      double move = downtime(swarm::move);
      double back = downtime(swarm::moveBack);
      ratios.add(move / restart);
      System.out.printf(
          Locale.ROOT,
          "  restart %.1f s, move %.1f s (%.2f times), back %.1f s%n",
          restart,
          move,
          move / restart,
          back);
      // As on a host where Skep has just been installed.
      Threads.each(
          swarm.names(),
          name -> {
            swarm.daemon(name).stop();
            swarm.daemon(name).restart();
          });
    }
    System.out.printf(
        Locale.ROOT, "  median: %.2f times%n", ratios.stream().sorted().toList().get(rounds / 2));
  }

  /**
   * Returns the seconds from the last page before the first failure to the first after the last.
   */
  private double downtime(Runnable action) {
    Awaitility.await("the site on all hosts")
        .atMost(MovingSwarm.LIMIT)
        .until(() -> swarm.names().stream().allMatch(this::serves));
    CompletableFuture<Void> running =
        CompletableFuture.runAsync(action, Thread::startVirtualThread);
    long[] lastPage = {System.nanoTime()};
    long[] outage = {0, 0};
    boolean[] down = {false};
    Awaitility.await("the site")
        .atMost(MovingSwarm.LIMIT)
        .pollInterval(PROBE_PAUSE)
        .pollInSameThread()
        .until(
            () -> {
              boolean isDone = running.isDone();
              boolean up = serves(swarm.first());
              if (!up && outage[0] == 0) {
                outage[0] = lastPage[0];
              } else if (up) {
                lastPage[0] = System.nanoTime();
                outage[1] = down[0] ? lastPage[0] : outage[1];
              }
              down[0] = !up;
              return isDone && (up || running.isCompletedExceptionally());
            });
    running.join();
    return (outage[1] - outage[0]) / 1e9;
  }

  private boolean serves(String host) {
    Ran page = swarm.fromOutside("curl -sm 1 " + swarm.address(host) + ":8080/cgi-bin/page");
    return page.out().strip().equals("42");
  }
}
