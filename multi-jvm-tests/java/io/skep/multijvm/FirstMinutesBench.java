package io.skep.multijvm;

import io.skep.testbed.EngineHost;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * The CPU time that three hosts spend on a new swarm, with Skep and with Docker Swarm: {@code skep
 * bench-first-minutes [skep] [docker] [--times N] [--installed LAUNCHER]}. Needs root.
 */
public final class FirstMinutesBench {
  private static final List<String> MANAGERS = List.of("m1", "m2", "m3");
  private static final int SERVICES = 10;
  private static final int REPLICAS = 2;

  /** The pause after each step, so that the work which it leaves to the background counts. */
  private static final Duration REST = Duration.ofSeconds(10);

  /** The last pause, in which a daemon also releases the memory that it no longer needs. */
  private static final Duration LAST_REST = Duration.ofSeconds(30);

  private final Swarm swarm;
  private final BenchTable table;
  private double counted;

  private FirstMinutesBench(Swarm swarm, BenchTable table) {
    this.swarm = swarm;
    this.table = table;
  }

  /** Measures both sides in turn. */
  public static void main(String[] arguments) throws Exception {
    BenchOptions options = BenchOptions.apply(arguments);
    BenchTable table = new BenchTable();
    for (int round = options.times(3); round > 0; round--) {
      for (Member.Kind kind : options.kinds()) {
        try (Swarm swarm = Swarm.withoutHosts(kind)) {
          new FirstMinutesBench(swarm, table).run();
        }
      }
    }
    table.print("CPU seconds", "Docker Swarm");
    System.exit(0);
  }

  private void run() throws IOException, InterruptedException {
    MANAGERS.forEach(swarm::boot);
    count("Start");
    swarm.init();
    MANAGERS.stream().skip(1).forEach(name -> swarm.join(name, "manager", swarm.member("m1")));
    count("Create and join the swarm");
    StackRollout.deploy(swarm, "first", SERVICES, REPLICAS, 1);
    count("Deploy ten services");
    StackRollout.deploy(swarm, "first", SERVICES, REPLICAS, 2);
    count("Update them");
    Thread.sleep(LAST_REST.minus(REST));
    count("Rest");
    table.add("All", swarm.kind(), counted);
  }

  private void count(String step) throws InterruptedException {
    Thread.sleep(REST);
    double used = swarm.hosts().stream().mapToDouble(FirstMinutesBench::cpuSeconds).sum();
    table.add(step, swarm.kind(), used - counted);
    counted = used;
  }

  /** Returns the CPU time of all programs of a host, those that have ended included. */
  private static double cpuSeconds(EngineHost host) {
    return Footprint.cpuSecondsOfAll(host.root().resolve("proc"));
  }
}
