package io.skep.multijvm;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * What an operator does to the hosts of a swarm, one thing after another and without waiting for
 * the swarm to come to rest in between. What the swarm refuses with a reason is left alone.
 */
final class Upkeep {
  /** Longer than any answer may take; a command that is still silent then has hung. */
  private static final Duration ANSWER = Duration.ofSeconds(45);

  private static final int LONGEST_PAUSE_MILLIS = 3000;

  /** One thing to do; the host is chosen by the seed. */
  enum Task {
    PROMOTE,
    DEMOTE,
    JOIN,
    LEAVE,
    RESTART,
    CRASH,
    REBOOT,
    REPLACE
  }

  private final Swarm swarm;
  private final RandomGenerator random;
  private final List<String> done = new ArrayList<>();

  Upkeep(Swarm swarm, RandomGenerator random) {
    this.swarm = swarm;
    this.random = random;
  }

  /** What was done, and what was refused. */
  List<String> done() {
    return List.copyOf(done);
  }

  /** Does so many things; at once after another half of the time. */
  void play(int steps) {
    for (int i = 0; i < steps; i++) {
      play(Task.values()[random.nextInt(Task.values().length)]);
      if (random.nextBoolean()) {
        pause(random.nextInt(LONGEST_PAUSE_MILLIS));
      }
    }
  }

  private static void pause(long millis) {
    try {
      // Nothing is waited for: how far a change has come when the next begins is what is varied.
      if (new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("nobody counts this latch down");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted between two tasks", e);
    }
  }

  /** Does one thing; nothing where no host is fit for it. */
  void play(Task task) {
    List<Member> fit = new ArrayList<>(swarm.members());
    fit.removeIf(member -> !isFit(task, Standing.of(member)));
    if (task == Task.REPLACE && managers() <= 2) {
      fit.removeIf(member -> Standing.of(member).manages()); // nobody could demote it then
    }
    if (fit.isEmpty()) {
      return;
    }
    Member host = fit.get(random.nextInt(fit.size()));
    String what = task.name().toLowerCase(java.util.Locale.ROOT) + " " + host.name();
    done.add(what);
    switch (task) {
      case PROMOTE -> order("node", "promote", Standing.of(host).node());
      case DEMOTE -> order("node", "demote", Standing.of(host).node());
      case JOIN -> join(host, random.nextBoolean() ? "manager" : "worker");
      case LEAVE -> leave(host);
      case RESTART -> {
        host.stop();
        host.start();
      }
      case CRASH -> {
        host.kill();
        host.start();
      }
      case REBOOT -> {
        host.powerOff();
        host.powerOn();
      }
      case REPLACE -> replace(host);
    }
  }

  private long managers() {
    return swarm.members().stream().filter(member -> Standing.of(member).manages()).count();
  }

  private static boolean isFit(Task task, Standing localStatus) {
    return switch (task) {
      case PROMOTE -> localStatus.isIn() && !localStatus.manages();
      case DEMOTE -> localStatus.manages();
      case JOIN -> !localStatus.isIn();
      case LEAVE, REPLACE -> localStatus.isIn();
      case RESTART, CRASH, REBOOT -> true;
    };
  }

  /** As docs/nodes.md says it: demote, leave, remove. */
  void leave(Member host) {
    Standing before = Standing.of(host);
    if (before.manages() && !order("node", "demote", before.node())) {
      return;
    }
    await(host.name() + " to leave").until(() -> run(host, "swarm", "leave").exit() == 0);
    remove(before.node());
  }

  /** The host died for good; another one takes its name and address. */
  private void replace(Member host) {
    Standing before = Standing.of(host);
    host.kill();
    if (before.manages() && !order("node", "demote", before.node())) {
      host.start(); // the swarm cannot do without it
      return;
    }
    host.shell("rm -rf '" + host.state() + "'/*").orThrow();
    host.host().removeContainers();
    remove(before.node());
    host.start();
    join(host, before.manages() ? "manager" : "worker");
  }

  void remove(String node) {
    await("node " + node + " to be removed")
        .until(() -> isGone(run(manager(), "node", "rm", "--force", node)));
  }

  private static boolean isGone(Ran removal) {
    return removal.exit() == 0 || removal.err().contains("not found");
  }

  private void join(Member host, String role) {
    done.add("as " + role);
    Member through = manager();
    String token = run(through, "swarm", "join-token", "-q", role).orThrow().strip();
    Ran joined = swarm.askToJoin(host.name(), token, through);
    if (joined.exit() != 0) {
      done.add("said: " + joined.err().strip());
    }
  }

  /** Whether it was carried out; an order that another write came before is given again. */
  private boolean order(String... words) {
    Ran ran = run(manager(), words);
    while (ran.exit() != 0 && ran.err().contains("out of sequence")) {
      ran = run(manager(), words);
    }
    if (ran.exit() != 0) {
      done.add("refused: " + ran.err().strip());
    }
    return ran.exit() == 0;
  }

  /** Runs a command that has to be answered, in whatever way. */
  static Ran run(Member asked, String... words) {
    Ran ran = new DockerCli(asked.api(), ANSWER).run(words);
    if (ran.exit() == Ran.TIMED_OUT) {
      throw new AssertionError(
          "never answered on " + asked.name() + ": " + String.join(" ", words));
    }
    return ran;
  }

  /** Some host that manages now, and answers for its swarm. */
  Member manager() {
    return await("a manager that answers")
        .until(this::managerNow, Optional::isPresent)
        .orElseThrow();
  }

  private Optional<Member> managerNow() {
    for (Member member : swarm.members()) {
      try {
        if (member.isAlive() && swarm.api(member).get("/nodes").isOk()) {
          return Optional.of(member);
        }
      } catch (IOException e) {
        // This one cannot say; the next may.
      }
    }
    return Optional.empty();
  }

  /** What a host says of itself. */
  record Standing(String state, String node, boolean manages, String error) {
    private static final String FORM =
        "{{.Swarm.LocalNodeState}}\t{{.Swarm.NodeID}}\t{{.Swarm.ControlAvailable}}\t{{.Swarm.Error}}";

    static Standing of(Member member) {
      String[] said = run(member, "info", "-f", FORM).out().strip().split("\t", -1);
      return said.length < 3
          ? new Standing("silent", "", false, "no answer")
          : new Standing(
              said[0], said[1], Boolean.parseBoolean(said[2]), said.length > 3 ? said[3] : "");
    }

    boolean isIn() {
      return "active".equals(state);
    }
  }
}
