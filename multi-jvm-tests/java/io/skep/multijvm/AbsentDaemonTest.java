package io.skep.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.multijvm.traffic.Traffic;
import io.skep.testbed.EngineTest;
import io.skep.testbed.RealTimeouts;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * After a node's daemon and then its engine were stopped, half of all requests failed for a minute,
 * while the service showed 2/2. The swarm has one manager, so without it there is no leader.
 */
@EngineTest
@Tag("exhaustive")
@RealTimeouts
@Tag("alone")
final class AbsentDaemonTest {
  private static final NetworkChaos CHAOS = new NetworkChaos();

  private static Swarm swarm;
  private static NetworkClients clients;

  @BeforeAll
  static void start() {
    swarm = Swarm.start(Member.Kind.SKEP, 1, 1);
    clients = CHAOS.prepare(swarm);
  }

  @AfterEach
  void heal() {
    swarm.heal();
  }

  @AfterAll
  static void stop() {
    if (clients != null) {
      clients.close();
    }
    swarm.close();
  }

  private static void play(String name, String host, BiConsumer<NetworkRound, Member> fault) {
    List<String> violations =
        CHAOS.play(
            swarm, clients, name, round -> fault.accept(round, swarm.member(host)), new Random(1));
    if (!violations.isEmpty()) {
      Evidence.keep(swarm, List.of()).forEach(System.out::println);
    }
    assertThat(violations).isEmpty();
  }

  @Test
  void aRestartOfTheOnlyManagerCostsNothing() {
    play("restart", "m1", AbsenceFaults::daemonRestarts);
  }

  @Test
  void aChangeOfRoleCostsNothing() {
    play("role", "w1", AbsenceFaults::roleChanges);

    // A name server of an earlier role would take half of the questions, and give old answers.
    Member worker = swarm.member("w1");
    String pid =
        worker.host().docker().ok("inspect", "-f", "{{.State.Pid}}", NetworkClients.CONTAINER);
    assertThat(worker.shell("nsenter -n -t " + pid + " ss -Hlun sport 61953").orThrow())
        .hasLineCount(1);
  }

  @Test
  void aWorkersDaemonAndEngineStop() {
    play("worker and engine", "w1", AbsenceFaults::daemonAndEngineStop);
  }

  @Test
  void theOnlyManagersDaemonDiesAndThenItsTask() {
    play("manager and task", "m1", AbsenceFaults::daemonAndTaskDie);
  }

  @Test
  void aWorkerRebootsWithoutItsDaemon() {
    play("worker's reboot", "w1", AbsenceFaults::rebootWithoutDaemon);
  }

  /** The rule, which the reboot removes, stands for a host that is off before it is asked. */
  @Test
  void aWorkerRebootsBeforeItsFirstProbe() {
    swarm.member("w1").shell("iptables -I INPUT -p tcp --syn --dport 7946 -j DROP").orThrow();
    play("unseen reboot", "w1", AbsenceFaults::rebootWithoutDaemon);
  }

  @Test
  void theOnlyManagerRebootsWithoutItsDaemon() {
    play("manager's reboot", "m1", AbsenceFaults::rebootWithoutDaemon);
  }

  @Test
  void anEngineStopsUnderItsDaemon() {
    play("engine stops", "w1", AbsenceFaults::engineStops);
  }

  @Test
  void anEngineStopsWithLiveRestoreAndATaskDies() {
    play("live-restore", "w1", AbsenceFaults::engineStopsLive);
  }

  @Test
  void anEngineHangsAndATaskDies() {
    play("engine hangs", "w1", AbsenceFaults::engineHangs);
  }

  /** Neither task has a network or a port, so nothing but its process tells that it runs. */
  @Test
  void onlyTheTaskThatHasEndedIsReplaced() {
    NetworkRound round = new NetworkRound(swarm, new Random(1), new Traffic(), 0);
    Member worker = swarm.member("w1");
    clients.recordIn(round.traffic());
    round.order("node", "update", "--availability", "pause", "m1");
    for (String name : List.of("dies", "stays")) {
      round.order("service", "create", "-qd", "--init", "--name", name, "busybox", "sleep", "9999");
    }
    try {
      NetworkRound.await("both tasks", () -> runsOn("dies", "w1") && runsOn("stays", "w1"));
      round.order("node", "update", "--availability", "active", "m1");
      NetworkRound.await(
          "the daemon to know their processes",
          () -> worker.shell("cat /run/skep-processes").out().contains(task("stays")));
      worker.kill();
      worker.host().docker().ok("kill", "dies.1." + task("dies"));
      NetworkRound.await("the replacement", () -> runsOn("dies", "m1"));
      assertThat(state("w1")).as("before the end of its grace").isEqualTo("unknown");

      // A firewall that rejects the probes must not look like a host that has rebooted.
      worker.shell("iptables -I INPUT -p udp --dport 4789 -j REJECT").orThrow();
      round.lasts(20_000);
      assertThat(runsOn("stays", "w1")).isTrue();
    } finally {
      worker.shell("iptables -D INPUT -p udp --dport 4789 -j REJECT");
      swarm.heal();
      round.order("service", "rm", "dies", "stays");
      round.awaitWell();
      round.lasts(5_000); // Clients that the firewall has kept waiting give up.
    }
  }

  private static String ps(String service, String format) {
    return swarm
        .docker(swarm.member("m1"))
        .ok(
            "service",
            "ps",
            "--no-trunc",
            "-f",
            "desired-state=running",
            "--format",
            format,
            service);
  }

  private static String task(String service) {
    return ps(service, "{{.ID}}");
  }

  private static boolean runsOn(String service, String host) {
    return ps(service, "{{.Node}} {{.CurrentState}}").startsWith(host + " Running");
  }

  private static String state(String host) {
    return swarm.docker(swarm.member("m1")).ok("node", "inspect", "-f", "{{.Status.State}}", host);
  }
}
