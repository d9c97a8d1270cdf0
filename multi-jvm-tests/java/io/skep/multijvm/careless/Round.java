package io.skep.multijvm.careless;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A sequence of steps on a new swarm. The first step forms the swarm. */
final class Round implements AutoCloseable {
  /** How the swarm was formed, or that no further step is possible. */
  enum Phase {
    NOT_STARTED,
    CREATED,
    MIGRATED,
    ENDED
  }

  /** A backup of the swarm, with the value of {@link Laws#losses} at its time. */
  record Backup(Path file, Path key, int losses) {}

  final Swarm swarm;
  final Ledger ledger = new Ledger();
  final Clients clients;
  final Laws laws;

  Phase phase = Phase.NOT_STARTED;
  boolean hasNamedVolume = true;
  Optional<Backup> backup = Optional.empty();

  private final List<Step> steps = new ArrayList<>();
  private final List<Step> refused = new ArrayList<>();
  private final StringBuilder transcript = new StringBuilder();
  private Optional<Ran> refusal = Optional.empty();

  /** Ends what the previous round has left running, so that the clients do not write to it. */
  Round(Swarm swarm) {
    this.swarm = swarm;
    swarm.hosts().forEach(Host::powerOff);
    clients = new Clients(swarm, ledger);
    laws = new Laws(swarm, ledger, clients);
  }

  /** Returns the steps that were begun. */
  List<Step> steps() {
    return List.copyOf(steps);
  }

  /** Returns the steps in which a command failed. */
  List<Step> refused() {
    return List.copyOf(refused);
  }

  boolean applies(Step step) {
    boolean formsSwarm = step.action().startsWith("start-");
    return phase != Phase.ENDED
        && formsSwarm == (phase == Phase.NOT_STARTED)
        && Action.of(step).applies().test(this, step);
  }

  /** Performs a step, checks the laws, and prints a line. */
  void play(Step step) {
    Instant start = Instant.now();
    steps.add(step);
    refusal = Optional.empty();
    transcript.append("\n# %d. %s, at %s\n".formatted(steps.size(), step, start));
    Action.of(step).perform().accept(this, step);
    String state = phase == Phase.ENDED ? "ends the round" : laws.check();
    refusal.ifPresent(_ -> refused.add(step));
    transcript.append("# ").append(state).append('\n');
    System.out.printf(
        "%3d %5.1f s  %-36s %s%s%n",
        steps.size(),
        Duration.between(start, Instant.now()).toMillis() / 1000.0,
        step,
        state,
        refusal.map(Round::describeFailure).orElse(""));
  }

  private static String describeFailure(Ran ran) {
    List<String> lines = (ran.out() + ran.err()).strip().lines().toList();
    return " [exit %d: %.200s]".formatted(ran.exit(), lines.isEmpty() ? "" : lines.getLast());
  }

  Status status() {
    return laws.status();
  }

  /**
   * Returns the host that a step's first argument names: {@code data} has the database, and {@code
   * other} and {@code third} follow it. A sequence thus works wherever the scheduler puts the task.
   */
  Host host(Step step) {
    List<Host> hosts = swarm.hosts();
    int offset = List.of("data", "other", "third").indexOf(step.argument(0));
    return hosts.get((hosts.indexOf(laws.dataHost()) + offset) % hosts.size());
  }

  /** Writes a file that differs from all earlier ones of this round. */
  Path write(StackFile file, Host host) {
    return file.write(host, steps.size());
  }

  /** Runs {@code skep} on a manager. A refusal is an ordinary result. */
  Ran skep(String arguments) {
    return run(swarm.manager().skep(arguments));
  }

  /** Runs {@code docker} at Skep's socket on a manager. */
  Ran docker(String arguments) {
    return docker(swarm.manager(), Socket.SKEP, arguments);
  }

  Ran docker(Host host, Socket socket, String arguments) {
    return run(host.docker(socket).prepare(arguments.split(" ")));
  }

  Ran run(ProcessBuilder command) {
    return note(Ran.of(command));
  }

  /** Adds a command to the transcript. */
  Ran note(Ran ran) {
    transcript.append(ran).append('\n');
    if (ran.exit() != 0) {
      refusal = Optional.of(ran);
    }
    return ran;
  }

  /** Saves all commands with their output, what the swarm says now, and the daemons' logs. */
  void saveEvidence(Path folder) {
    transcript.append("\n# Afterwards, with ").append(swarm.copies()).append('\n');
    if (swarm.managers().stream().anyMatch(Host::isUp)) {
      docker("node ls");
      docker("service ps --no-trunc " + StackFile.SERVICE);
      List.of("why " + StackFile.SERVICE, "data volumes --json", "log").forEach(this::skep);
    }
    try {
      Files.createDirectories(folder);
      Files.writeString(folder.resolve("transcript.txt"), transcript);
      for (Host host : swarm.hosts()) {
        Files.writeString(folder.resolve(host + ".log"), host.daemon().log());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    clients.close();
  }
}
