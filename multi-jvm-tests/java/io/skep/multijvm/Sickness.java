package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Advice;
import io.skep.testbed.Ran;
import io.skep.testbed.Standstill;
import java.time.Duration;
import java.util.List;

/**
 * Faults that leave a node half dead. Each lasts until a manager names the node, the cause and the
 * remedy, and ends when the manager has seen the node recover.
 */
final class Sickness {

  /** A fault that ends when it is closed. */
  interface Sick extends AutoCloseable {
    @Override
    void close();
  }

  private Sickness() {}

  static boolean isPossible(Swarm swarm) {
    return swarm.kind().isSkep() && !swarm.workers().isEmpty();
  }

  static void workerDiskFull(Round round) {
    Member worker = round.any(round.swarm().workers());
    strike(round, worker, fillDisk(worker), "disk full", "Free space");
  }

  static void workerDiskReadOnly(Round round) {
    Member worker = round.any(round.swarm().workers());
    strike(round, worker, freezeDisk(worker), "disk read-only", "mount it writable");
  }

  static void engineHangs(Round round) {
    Member worker = round.any(round.swarm().workers());
    strike(round, worker, hangEngine(worker), "engine unavailable", "systemctl restart docker");
  }

  static void workerAddressChanges(Round round) {
    Member worker = round.any(round.swarm().workers());
    strike(round, worker, changeAddress(worker), "address changed", "skep move");
  }

  static void workerClockIsWrong(Round round) {
    SkepMember worker = (SkepMember) round.any(round.swarm().workers());
    WrongClock clock = WrongClock.in(worker.host());
    round.cutOff(
        List.of(worker),
        () -> {
          worker.stop();
          clock.giveTo(worker.daemon());
          worker.start();
          worker.daemon().clearEnvironment();
        });
    clock.shift(Duration.ofMinutes(-30));
    strike(round, worker, () -> clock.shift(Duration.ZERO), "clock wrong", "set it there");
  }

  static void workerIsCloned(Round round) {
    Swarm swarm = round.swarm();
    Member worker = round.any(swarm.workers());
    Member copy = clone(swarm, worker);
    try {
      swarm.docker(copy).ok(adviceForCopy(swarm, worker, copy));
      awaitWell(swarm, worker);
    } finally {
      swarm.discard(copy.name());
    }
  }

  /** Starts a further host with a copy of a member's data directory. */
  static Member clone(Swarm swarm, Member original) {
    Member copy = swarm.boot("c1");
    copy.stop();
    String script =
        "cp -a \"$1/swarm\" \"$2\" || [ -f \"$2/swarm/state.json\" ]"; // files come and go
    Ran.of(List.of("sh", "-c", script, "sh", files(original), files(copy))).orThrow();
    copy.start();
    return copy;
  }

  private static String files(Member member) {
    return member.host().root() + member.state().toString();
  }

  /** Returns the arguments of the {@code docker} command that a manager advises for the copy. */
  static String[] adviceForCopy(Swarm swarm, Member original, Member copy) {
    String where = " on " + copy.host().address();
    awaitNamed(swarm, original, "duplicate identity", original.host().address(), where);
    return Advice.arguments(skep(swarm, "why", original.name()).out(), "docker swarm leave");
  }

  /** The address of a member was given at its join, so it does not follow. */
  static Sick changeAddress(Member member) {
    String script = "ip -4 addr flush dev eth0 && ip addr add %s/24 dev eth0";
    String address = member.host().address();
    member.shell(script.formatted(address.replaceAll("\\d+$", "199"))).orThrow();
    return () -> member.shell(script.formatted(address)).orThrow();
  }

  private static void strike(Round round, Member worker, Sick fault, String cause, String remedy) {
    round.cutOff(
        List.of(worker),
        () -> {
          try (fault) {
            awaitNamed(round.swarm(), worker, cause, remedy);
          }
          awaitWell(round.swarm(), worker);
        });
  }

  static Sick fillDisk(Member member) {
    String filler = member.state() + "/filler";
    member.shell("cat /dev/zero >" + filler); // ends when nothing more fits
    return () -> member.shell("rm -f " + filler).orThrow();
  }

  /** A disk with open files cannot be remounted, so a read-only view hides it. */
  static Sick freezeDisk(Member member) {
    member.shell("mount --bind -o ro %s %<s".formatted(member.state())).orThrow();
    return () -> member.shell("umount -l " + member.state()).orThrow();
  }

  static Sick hangEngine(Member member) {
    ProcessHandle engine = member.host().engineProcess().orElseThrow();
    Standstill.begin(engine);
    return () -> Standstill.end(engine);
  }

  /** Waits until {@code skep health} and {@code skep why} on a manager have these words. */
  static void awaitNamed(Swarm swarm, Member node, String... words) {
    awaitInspected(swarm, node, words[0]);
    assertThat(skep(swarm, "health").out().lines().filter(line -> line.startsWith("node ")))
        .anySatisfy(line -> assertThat(line).contains(" " + node.name() + " is ").contains(words));
    assertThat(skep(swarm, "why", node.name()).out().lines().findFirst().orElseThrow())
        .contains(words);
  }

  static void awaitWell(Swarm swarm, Member node) {
    awaitInspected(swarm, node, "ready <>");
  }

  private static void awaitInspected(Swarm swarm, Member node, String words) {
    String format = "{{.Status.State}} <{{.Status.Message}}>";
    await()
        .untilAsserted(
            () ->
                assertThat(
                        swarm
                            .docker(swarm.leader())
                            .run("node", "inspect", "-f", format, node.name())
                            .out())
                    .contains(words));
  }

  static Ran skep(Swarm swarm, String... arguments) {
    return ((SkepMember) swarm.leader()).daemon().skep(arguments);
  }
}
