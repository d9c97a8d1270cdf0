package io.skep.daemon.swarm;

import io.skep.api.control.AddressChangeRoute;
import io.skep.api.control.AddressChangeRoute.Moved;
import io.skep.api.control.LocalManager;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.node.OwnAddress;
import io.skep.node.SwarmState;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that the leader has this node's current addresses, and that a manager without a leader
 * finds the other managers. The addresses are compared after every start and outage, not only after
 * an address change, because the swarm may have been restored from a backup, or a clone of this
 * host may have taken its place.
 */
final class AddressExchange implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AddressExchange.class);

  /** Being without a leader for longer than this counts as an outage, not an election. */
  private static final Duration OUTAGE_THRESHOLD = Duration.ofSeconds(5);

  private final OwnAddress ownAddress;
  private final Supplier<SwarmState> state;
  private final ManagerConnections connections;
  private final @Nullable LocalManager manager;
  private final @Nullable ManagerSearch search;
  private final AddressReport report;
  private volatile boolean confirmed;
  private volatile String refusal = "";
  private volatile boolean closed;
  private volatile @Nullable Thread worker;
  private long connectedAtNanos = System.nanoTime();
  private boolean queryAllManagers;
  private String lastWarning = "";

  AddressExchange(
      OwnAddress ownAddress,
      Supplier<SwarmState> state,
      ControlClient client,
      ManagerConnections connections,
      @Nullable LocalManager manager) {
    this.ownAddress = ownAddress;
    this.state = state;
    this.connections = connections;
    this.manager = manager;
    this.report = new AddressReport(client);
    this.search =
        manager == null
            ? null
            : new ManagerSearch(client, manager.raftGroup(), connections.addressHints());
    connections.tryManagers(ownAddress.givenManagers());
  }

  /** Starts a search for the managers, or an address report, if one is due and none is running. */
  void poll() {
    boolean connected = isConnectedToLeader();
    if (connected) {
      connectedAtNanos = System.nanoTime();
    }
    boolean outage = System.nanoTime() - connectedAtNanos > OUTAGE_THRESHOLD.toNanos();
    if (outage) {
      confirmed = false;
    }
    boolean shouldSearch = outage && hasOtherManagers();
    boolean shouldReport = !confirmed && (connected || ownAddress.hasUnreportedChange());
    Thread previous = worker;
    if ((shouldSearch || shouldReport) && !closed && (previous == null || !previous.isAlive())) {
      worker =
          Thread.ofVirtual().name("address-exchange").start(() -> run(shouldSearch, shouldReport));
    }
  }

  boolean isConnectedToLeader() {
    return (manager != null && state.get().member()) // a member of the Raft group
        ? manager.raftGroup().hasQuorum()
        : connections.errorMessage().isEmpty() && connections.knownManagers().leader() != null;
  }

  boolean hasOtherManagers() {
    return manager != null && manager.raftGroup().members().size() > 1;
  }

  private void run(boolean shouldSearch, boolean shouldReport) {
    try {
      if (shouldSearch && search != null) {
        search.run(state.get(), managerAddresses());
      }
      if (shouldReport) {
        report(state.get());
      }
    } catch (ControlException | IOException e) {
      warnOnChange("could not report this node's address, will retry: " + e.getMessage());
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  private void report(SwarmState current) throws InterruptedException, IOException {
    Moved addresses = Moved.to(current); // the request with this node's addresses
    if (manager != null
        && isConnectedToLeader()
        && AddressChangeRoute.isRecorded(manager, current.nodeId(), addresses)) {
      markConfirmed(true);
      return;
    }
    String leader = connections.knownManagers().leader();
    List<String> targets =
        leader != null && !queryAllManagers
            ? List.of(leader)
            : Stream.concat(managerAddresses().stream(), current.localControlAddress().stream())
                .distinct()
                .toList();
    AddressReport.Response response = report.check(addresses, targets);
    queryAllManagers = true;
    refusal = response instanceof AddressReport.Refused it && it.isFinal() ? it.message() : "";
    switch (response) {
      case AddressReport.Recorded it -> markConfirmed(current.managers().contains(it.leader()));
      case AddressReport.Outdated it -> report.send(addresses, List.of(it.leader()));
      case AddressReport.Refused it -> warnOnChange(it.message());
      case AddressReport.Unanswered it -> {
        if (!it.oldManagers().isEmpty()) { // their release is too old for the check
          if (ownAddress.hasUnreportedChange()) {
            report.send(addresses, it.oldManagers());
          }
          markConfirmed(false); // the leader is unknown
          confirmed = true; // anyway, as old managers can never confirm the address
        }
      }
    }
  }

  /** Records success. Drops the operator-supplied manager addresses if the leader is known. */
  private void markConfirmed(boolean knowsLeader) throws IOException {
    if (closed) {
      return; // A successor may run already, and its address change is still unreported.
    }
    ownAddress.markChangeReported();
    refusal = "";
    if (knowsLeader) {
      ownAddress.setGivenManagers(List.of());
      connections.tryManagers(List.of());
    }
    confirmed = ownAddress.givenManagers().isEmpty();
    queryAllManagers = !confirmed;
  }

  private void warnOnChange(String message) {
    if (!message.equals(lastWarning)) {
      lastWarning = message;
      LOG.warn("{}", message);
    }
  }

  List<String> managerAddresses() {
    return Stream.of(
            Stream.ofNullable(connections.knownManagers().leader()),
            state.get().managers().stream(),
            connections.addressHints().all().stream())
        .flatMap(each -> each)
        .distinct()
        .toList();
  }

  /** Adds operator-supplied manager addresses, which are tried until the leader is found. */
  void addManagerAddresses(List<String> addresses) throws IOException {
    ownAddress.setGivenManagers(addresses);
    connections.tryManagers(addresses);
    confirmed = false;
  }

  /** Why the leader would refuse the new addresses; empty if it accepts or does not answer. */
  Optional<String> refusalOf(SwarmState newState) throws InterruptedException {
    SwarmState current = state.get();
    // If this host is a clone of a manager, the original is still at the old address.
    Stream<String> original =
        current.isManager() ? Stream.of(current.controlAddress()) : Stream.empty();
    List<String> targets = Stream.concat(managerAddresses().stream(), original).distinct().toList();
    return report.checkUntilFinal(Moved.to(newState), targets)
            instanceof AddressReport.Refused refused
        ? Optional.of(refused.message())
        : Optional.empty();
  }

  /** Why the leader refuses this node's current addresses; empty if it does not. */
  Optional<String> refusal() {
    return Optional.of(refusal).filter(message -> !message.isEmpty());
  }

  @Override
  public void close() {
    closed = true;
    Thread previous = worker;
    if (previous != null) {
      previous.interrupt();
    }
  }
}
