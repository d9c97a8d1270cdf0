package io.skep.multijvm.careless;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Waits after each step until the swarm has settled, and checks that every acknowledged row is
 * there, or that the task waits and says why, or that the loss was asked for or is reported. A step
 * declares here what the operator has asked for.
 */
final class Laws {
  /** How long to wait for the expected state, before any lawful one is accepted. */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(30);

  /** How long a task must give the same reason, before it counts as waiting. */
  private static final Duration MIN_WAIT = Duration.ofMillis(700);

  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(20);

  private final Swarm swarm;
  private final Ledger ledger;
  private final Clients clients;
  private final CopyLaws copies;
  private final Set<Long> knownDatabases = new HashSet<>();

  private Socket orchestrator = Socket.SKEP;
  private Status status = Status.NO_SWARM;
  private Instant statusSince = Instant.now();
  private String unexpectedState = "";
  private Host dataHost;
  private String volume = StackFile.STACK + "_data";
  private Set<Integer> missing = Set.of();
  private Set<Integer> reported = Set.of();
  private int losses;

  // These two last until the database next runs.
  private boolean lossAskedFor;
  private boolean olderCopyAskedFor;

  // These three last for one step.
  private boolean policyMayLeave;
  private Predicate<Copy> mayRemove = _ -> false;
  private Law removalLaw = Law.LAST_COPY;

  Laws(Swarm swarm, Ledger ledger, Clients clients) {
    this.swarm = swarm;
    this.ledger = ledger;
    this.clients = clients;
    copies = new CopyLaws(swarm, ledger);
    dataHost = swarm.first();
  }

  /** Returns the status after the last step. */
  Status status() {
    return status;
  }

  /** Returns the host on which the database last ran, or to which it was moved. */
  Host dataHost() {
    return copies.current().map(Copy::host).orElse(dataHost);
  }

  /** Returns the name of the volume on which the database last ran. */
  String volume() {
    return volume;
  }

  Optional<Copy> currentCopy() {
    return copies.current();
  }

  /** Returns whether rows are missing that the operator has not given up. */
  boolean hasOpenLoss() {
    return !reported.isEmpty();
  }

  /** Returns a number that grows whenever rows are lost or given up. */
  int losses() {
    return losses;
  }

  /** From now on asks Skep, or at the engine's socket Docker Swarm. */
  void ask(Socket socket) {
    orchestrator = socket;
  }

  /** The database may lack rows when it next runs. */
  void allowLoss() {
    lossAskedFor = true;
    olderCopyAskedFor = false;
    losses++;
  }

  /**
   * The database may lack rows when it next runs, but it must not be a new one.
   *
   * @param foreign copies that the service has not used, and that the operator was warned of
   */
  void allowOlderCopy(List<Copy> foreign) {
    foreign.forEach(copy -> knownDatabases.add(copy.database()));
    allowLoss();
    olderCopyAskedFor = true;
  }

  /** Gives up the rows that are known to be missing. */
  void acceptLoss() {
    ledger.giveUp(reported);
    reported = Set.of();
    losses++;
  }

  /** The service had a policy other than {@code never} at some time during this step. */
  void allowLeaving() {
    policyMayLeave = true;
  }

  /** This step may remove these copies. */
  void allowRemoval(Predicate<Copy> removable) {
    mayRemove = removable;
  }

  /** A copy that vanishes in this step was taken by a prune. */
  void blamePrune() {
    removalLaw = Law.PRUNE;
  }

  /** Checks all laws, and returns a description of the state. */
  String check() {
    Status before = status;
    checkOneWriter();
    checkCopies(before);
    settle();
    checkOneWriter();
    checkCopies(before);
    policyMayLeave |= mayLeave(before) || mayLeave(status);
    status.running().filter(_ -> status.hasReplica()).ifPresent(this::checkRows);
    policyMayLeave = false;
    mayRemove = _ -> false;
    removalLaw = Law.LAST_COPY;
    return status.summary()
        + (hasOpenLoss() ? ", without " + reported.size() + " rows" : "")
        + (unexpectedState.isEmpty() ? "" : " (unexpected)");
  }

  private static boolean mayLeave(Status status) {
    return status.exists() && !status.policy().equals("never");
  }

  private void checkOneWriter() {
    Optional<String> found = clients.secondWriter();
    if (found.isPresent()) {
      throw Law.ONE_WRITER.broken(found.get());
    }
  }

  private void checkCopies(Status before) {
    if (copies.check(mayRemove, removalLaw)) {
      losses++;
      if (!before.exists()) {
        allowLoss(); // to remove a stack and then its volume is how one starts afresh
      }
    }
  }

  /** Waits for the expected state, or failing that for any in which the laws can be checked. */
  private void settle() {
    statusSince = Instant.now();
    if (Waits.within(
        SETTLE_TIMEOUT, () -> refresh() && (isExpected() || isAsUnexpectedAsBefore()))) {
      unexpectedState = isExpected() ? "" : unexpectedState;
    } else if (Waits.within(SETTLE_TIMEOUT.multipliedBy(2), this::refresh)) {
      unexpectedState = status.summary();
    } else {
      checkOneWriter();
      throw Law.RUNS_OR_SAYS_WHY.broken(status.summary() + "; containers: " + status.containers());
    }
  }

  private boolean isAsUnexpectedAsBefore() {
    return status.summary().equals(unexpectedState);
  }

  /** Reads the status. Returns whether the database is stopped, waits, or has shown its rows. */
  private boolean refresh() {
    String before = status.summary();
    status = Status.read(swarm, orchestrator);
    if (!status.summary().equals(before)) {
      statusSince = Instant.now();
    }
    if (!status.hasReplica()) {
      return status.taskContainers().isEmpty();
    }
    if (status.running().isEmpty()) {
      return status.reasonToWait().isPresent()
          && status.taskContainers().isEmpty()
          && statusSince.plus(MIN_WAIT).isBefore(Instant.now());
    }
    Optional<Session> session = clients.session(status.running().get());
    if (session.isEmpty() || !ledger.hasRowsOf(session.get().database())) {
      return false;
    }
    Set<Integer> absent = new HashSet<>(ledger.rows());
    absent.removeAll(session.get().rows());
    missing = absent;
    Container container = status.running().get();
    Host host = container.host();
    copies.runsOn(new Copy(host, host.hasDataDisk(), container.volume(), session.get().database()));
    return true;
  }

  /** Returns whether the last step has had its full effect, as far as the test can tell. */
  private boolean isExpected() {
    if (!status.hasReplica()) {
      return true;
    }
    return status
        .running()
        .map(
            it ->
                status.isUpToDate()
                    && status.taskContainers().size() == 1
                    && status.isActive(it.host()))
        .orElseGet(() -> !shouldRun());
  }

  private boolean shouldRun() {
    if (!status.plainContainers().isEmpty()
        || swarm.hosts().stream().noneMatch(host -> host.isUp() && status.isActive(host))) {
      return false;
    }
    return (status.policy().equals(StackFile.SHORT_POLICY) && !status.isPinned())
        || copies
            .current()
            .filter(
                it -> it.volume().equals(volume) && it.isReachable() && status.isActive(it.host()))
            .isPresent();
  }

  private void checkRows(Container container) {
    boolean isNew = knownDatabases.add(copies.current().orElseThrow().database());
    String evidence =
        "%d of %d acknowledged rows are missing in %s database on %s"
            .formatted(
                missing.size(), ledger.rows().size(), isNew ? "a new" : "the", container.host());
    boolean hasLeft =
        !reported.containsAll(missing) && (isNew || !container.host().equals(dataHost));
    if (olderCopyAskedFor && isNew) {
      throw Law.NEVER_EMPTY.broken(evidence + ", after a return to an older copy");
    } else if (lossAskedFor) {
      ledger.giveUp(missing);
      missing = Set.of();
    } else if (!missing.isEmpty() && orchestrator == Socket.ENGINE) {
      throw Law.NEVER_EMPTY.broken(evidence + ", in Docker Swarm");
    } else if (hasLeft && !policyMayLeave) {
      throw Law.NEVER_EMPTY.broken(evidence + ", though the service must wait for its data");
    } else if (!missing.isEmpty()) {
      checkReported("data|volume", evidence);
    }
    if (!missing.equals(reported)) {
      losses++;
    }
    reported = missing;
    lossAskedFor = false;
    olderCopyAskedFor = false;
    dataHost = container.host();
    volume = container.volume();
  }

  /** Checks that the service is degraded or failing, for a reason that contains the pattern. */
  void checkReported(String pattern, String evidence) {
    boolean isReported =
        Waits.within(
            REPORT_TIMEOUT,
            () -> {
              JsonNode verdict = verdict();
              String words = verdict.path("code").asText() + " " + verdict.path("reason").asText();
              return verdict.path("state").asText().matches("degraded|failing")
                  && words.matches("(?s).*(" + pattern + ").*");
            });
    if (!isReported) {
      throw Law.REPORTED.broken(evidence + ", and the verdict is " + verdict());
    }
  }

  private JsonNode verdict() {
    String path = "/skep/v1/services/" + StackFile.SERVICE + "/health";
    return swarm.manager().get(Socket.SKEP, path).path("health");
  }
}
