package io.skep.multijvm;

import io.skep.multijvm.traffic.Attempt.Way;
import io.skep.multijvm.traffic.Traffic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.awaitility.core.ConditionTimeoutException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Faults while clients use the networks of a swarm, {@code skep chaos-networks}. They connect all
 * the time, so each moment in which a service cannot be reached is seen.
 */
@Command(
    name = "skep chaos-networks",
    mixinStandardHelpOptions = true,
    description = "Injects faults while clients use a swarm's networks; 1: a law was broken.")
public final class NetworkChaos implements Callable<Integer> {
  static final String NETWORK = "back";
  private static final long CALM_MILLIS = 4_000;
  private static final int SHOWN = 12;

  @Option(names = "--rounds", description = "How many rounds (default: one of each fault).")
  private int rounds;

  @Option(names = "--seed", defaultValue = "1", description = "Default: ${DEFAULT-VALUE}.")
  private long seed;

  @Option(names = "--managers", defaultValue = "3", description = "Default: ${DEFAULT-VALUE}.")
  private int managers;

  @Option(names = "--workers", defaultValue = "1", description = "Default: ${DEFAULT-VALUE}.")
  private int workers;

  @Option(
      names = "--services",
      defaultValue = "300",
      description = "How many a round of CHURN creates and removes (default: ${DEFAULT-VALUE}).")
  private int services;

  @Option(
      names = "--faults",
      split = ",",
      description = "The faults (default: all): ${COMPLETION-CANDIDATES}.")
  private List<NetworkFault> faults = List.of(NetworkFault.values());

  /** Plays the rounds, and prints a line for each. */
  public static void main(String[] arguments) {
    System.exit(run(arguments));
  }

  /** The same, and returns the exit code. */
  static int run(String... arguments) {
    return new CommandLine(new NetworkChaos())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .execute(arguments);
  }

  @Override
  public Integer call() {
    Random random = new Random(seed);
    List<NetworkFault> order = new ArrayList<>();
    while (order.size() < Math.max(rounds, rounds == 0 ? faults.size() : 1)) {
      List<NetworkFault> next = new ArrayList<>(faults);
      Collections.shuffle(next, random);
      order.addAll(next);
    }
    int broken = 0;
    try (Swarm swarm = Swarm.start(Member.Kind.SKEP, managers, workers)) {
      try (NetworkClients clients = prepare(swarm)) {
        for (NetworkFault fault : rounds == 0 ? order : order.subList(0, rounds)) {
          List<String> violations = play(swarm, clients, fault.name(), fault::strike, random);
          violations.stream().limit(SHOWN).forEach(each -> System.out.println("  " + each));
          if (!violations.isEmpty()) {
            Evidence.keep(swarm, List.of()).forEach(each -> System.out.println("  " + each));
          }
          broken += violations.size();
        }
      }
      List<String> left = end(swarm);
      left.forEach(System.out::println);
      broken += left.size();
    }
    System.out.println("violations: " + broken);
    return broken > 0 ? 1 : 0;
  }

  /** Creates a service with a task on each host, and clients beside them. */
  NetworkClients prepare(Swarm swarm) {
    NetworkRound first = new NetworkRound(swarm, new Random(seed), new Traffic(), services);
    first.order("network", "create", "-d", "overlay", "--attachable", NETWORK);
    String port = NetworkClients.PORT + ":80";
    first.serve(
        NetworkClients.SERVICE, "--mode", "global", "--network", NETWORK, "--publish", port);
    for (Member member : swarm.members()) {
      swarm
          .docker(member)
          .ok(
              "run",
              "-d",
              "--restart",
              "always",
              "--name",
              NetworkClients.CONTAINER,
              "--network",
              NETWORK,
              "busybox",
              "sleep",
              "1000000");
    }
    first.awaitWell();
    String virtualIp =
        swarm
            .docker(swarm.leader())
            .ok(
                "service",
                "inspect",
                "-f",
                "{{range .Endpoint.VirtualIPs}}{{println .Addr}}{{end}}",
                NetworkClients.SERVICE)
            .lines()
            .filter(each -> !each.isBlank())
            .reduce((one, last) -> last)
            .orElseThrow();
    return NetworkClients.start(swarm, virtualIp.split("/", 2)[0]);
  }

  /** Plays one round, prints it, and returns how it broke the laws. */
  List<String> play(
      Swarm swarm,
      NetworkClients clients,
      String name,
      Consumer<NetworkRound> fault,
      Random random) {
    Traffic traffic = new Traffic();
    NetworkRound round = new NetworkRound(swarm, random, traffic, services);
    clients.recordIn(traffic);
    List<String> violations = new ArrayList<>();
    long began = System.nanoTime();
    try {
      fault.accept(round);
      round.awaitWell();
      round.lasts(CALM_MILLIS);
    } catch (ConditionTimeoutException | AssertionError e) {
      violations.add("the round broke off: " + e.getMessage());
      swarm.heal();
    }
    violations.addAll(traffic.violations());
    violations.addAll(NetworkTraces.heldTwice(swarm, NETWORK));
    System.out.printf(
        Locale.ROOT,
        "%-22s %.0f s; names %d, virtual IP %d, published port %d; failed by the fault %d;"
            + " violations %d%n",
        name,
        (System.nanoTime() - began) / 1e9,
        traffic.good(Way.NAME),
        traffic.good(Way.VIRTUAL_IP),
        traffic.good(Way.PORT),
        traffic.excused(),
        violations.size());
    return violations;
  }

  /** Removes everything, and returns what the hosts' kernels still hold. */
  private static List<String> end(Swarm swarm) {
    NetworkRound last = new NetworkRound(swarm, new Random(), new Traffic(), 0);
    last.order("service", "rm", NetworkClients.SERVICE);
    for (Member member : swarm.members()) {
      swarm.docker(member).ok("rm", "-f", NetworkClients.CONTAINER);
    }
    last.removeNetwork(NETWORK);
    List<String> left = new ArrayList<>();
    try {
      NetworkRound.await("clean kernels", () -> NetworkTraces.left(swarm).isEmpty());
    } catch (ConditionTimeoutException e) {
      for (Map.Entry<String, String> each : NetworkTraces.left(swarm).entrySet()) {
        left.add("left on " + each.getKey() + " without networks: " + each.getValue());
      }
    }
    return left;
  }
}
