package io.skep.multijvm;

import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.multijvm.traffic.Attempt.Way;
import io.skep.multijvm.traffic.Excuse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The faults, and which attempts of clients each may cost. */
final class NetworkFaults {
  private static final long WITHOUT_DAEMONS_MILLIS = 10_000;
  private static final long OFF_MILLIS = 15_000;
  private static final long CUT_MILLIS = 30_000;
  private static final int LEADERS = 3;
  private static final int UPDATES = 2;
  private static final int TOGETHER = 10;

  private NetworkFaults() {}

  static void noDaemon(NetworkRound round) {
    round.excused(
        Set.of(Way.NAME),
        Set.of(),
        () -> {
          round.swarm().each(Member::kill);
          round.lasts(WITHOUT_DAEMONS_MILLIS);
          round.swarm().each(Member::start);
          round.awaitWell();
        });
  }

  static void leaderChanges(NetworkRound round) {
    for (int i = 0; i < LEADERS; i++) {
      Member leader = round.swarm().leader();
      round.excused(
          Set.of(Way.NAME),
          Set.of(leader.name()),
          () -> {
            leader.kill();
            round.swarm().leader();
            leader.start();
            round.awaitWell();
          });
    }
  }

  static void hostDies(NetworkRound round) {
    round.without(round.anyHost(), Member::powerOff, OFF_MILLIS, Member::powerOn);
  }

  static void leaderHostDies(NetworkRound round) {
    round.without(round.swarm().leader(), Member::powerOff, OFF_MILLIS, Member::powerOn);
  }

  static void cutOff(NetworkRound round) {
    Member host = round.anyHost();
    for (int i = 0; i < 2; i++) {
      round.without(
          host,
          member -> round.swarm().lan().isolate(member.name()),
          CUT_MILLIS,
          member -> round.swarm().lan().heal());
    }
  }

  /**
   * Containers run on until the engine is back, which stops them. Their resolver is the engine
   * itself, so those on its host hear no names meanwhile.
   */
  static void engineDies(NetworkRound round) {
    Member host = round.anyHost();
    round.excused(
        Set.of(Way.NAME),
        Set.of(host.name()),
        () -> {
          host.host().killEngine();
          round.lasts(5_000);
        });
    round.excused(
        Excuse.ALL,
        Set.of(),
        () -> {
          host.host().startEngine();
          round.awaitWell();
        });
  }

  static void updates(NetworkRound round) {
    for (int i = 0; i < UPDATES; i++) {
      Set<String> before = round.tasks();
      round.order(
          "service", "update", "--force", "--update-monitor", "1s", "-q", NetworkClients.SERVICE);
      round.gone(before);
    }
  }

  /**
   * Some services share a network, others have their own, and some are in that of the clients too.
   * All publish a port. Afterwards no host may hold anything that it did not hold before.
   */
  static void churn(NetworkRound round) {
    Set<String> before = NetworkTraces.held(round.swarm());
    for (int first = 0; first < round.services(); first += TOGETHER) {
      wave(round, first, Math.min(TOGETHER, round.services() - first));
    }
    eventually(
        () -> assertThat(NetworkTraces.held(round.swarm())).as("on the hosts").isSubsetOf(before));
  }

  private static void wave(NetworkRound round, int first, int count) {
    List<String> services = new ArrayList<>();
    List<String> networks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String name = "s" + (first + i);
      if (i % 3 == 0) {
        networks.add("n" + name);
        round.order("network", "create", "-d", "overlay", "n" + name);
      }
      services.add(name);
      List<String> options = new ArrayList<>(List.of("-p", (9000 + i) + ":80"));
      options.addAll(List.of("--network", networks.getLast()));
      if (i % 3 == 1) {
        options.addAll(List.of("--network", NetworkChaos.NETWORK));
      }
      round.serve(name, options.toArray(String[]::new));
    }
    round.lasts(round.random().nextInt(4_000));
    round.order(
        Stream.concat(Stream.of("service", "rm"), services.stream()).toArray(String[]::new));
    networks.forEach(round::removeNetwork);
  }
}
