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
  private static final Duration OUTAGE = Duration.ofSeconds(5);

  private final OwnAddress own;
  private final Supplier<SwarmState> state;
  private final ManagerConnections links;
  private final @Nullable LocalManager manager;
  private final @Nullable ManagerSearch search;
  private final AddressReport report;
  private volatile boolean confirmed;
  private volatile String refusal = "";
  private volatile boolean closed;
  private volatile @Nullable Thread round;
  private long connectedAt = System.nanoTime();
  private boolean askAll;
  private String logged = "";

  AddressExchange(
      OwnAddress own,
      Supplier<SwarmState> state,
      ControlClient client,
      ManagerConnections links,
      @Nullable LocalManager manager) {
    this.own = own;
    this.state = state;
    this.links = links;
    this.manager = manager;
    this.report = new AddressReport(client);
    this.search =
        manager == null ? null : new ManagerSearch(client, manager.managers(), links.hints());
    links.tryManagers(own.givenManagers());
  }

  /** Starts a search or a report in the background if one is due and none is running. */
  void step() {
    boolean connected = isConnected();
    if (connected) {
      connectedAt = System.nanoTime();
    }
    boolean outage = System.nanoTime() - connectedAt > OUTAGE.toNanos();
    if (outage) {
      confirmed = false;
    }
    boolean searches = outage && hasOtherManagers();
    boolean reports = !confirmed && (connected || own.isToBeTold());
    Thread last = round;
    if ((searches || reports) && !closed && (last == null || !last.isAlive())) {
      round = Thread.ofVirtual().name("address-exchange").start(() -> run(searches, reports));
    }
  }

  boolean isConnected() {
    return (manager != null && state.get().member())
        ? manager.managers().hasQuorum()
        : links.trouble().isEmpty() && links.heard().leader() != null;
  }

  boolean hasOtherManagers() {
    return manager != null && manager.managers().members().size() > 1;
  }

  private void run(boolean searches, boolean reports) {
    try {
      if (searches && search != null) {
        search.run(state.get(), managers());
      }
      if (reports) {
        report(state.get());
      }
    } catch (ControlException | IOException e) {
      log("could not report this node's address, will retry: " + e.getMessage());
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  private void report(SwarmState now) throws InterruptedException, IOException {
    Moved addresses = Moved.to(now);
    if (manager != null
        && isConnected()
        && AddressChangeRoute.isRecorded(manager, now.nodeId(), addresses)) {
      confirm(true);
      return;
    }
    String leader = links.heard().leader();
    List<String> asked =
        leader != null && !askAll
            ? List.of(leader)
            : Stream.concat(managers().stream(), now.ownControl().stream()).distinct().toList();
    AddressReport.Answer answer = report.check(addresses, asked);
    askAll = true;
    refusal = answer instanceof AddressReport.Refused it && it.isFinal() ? it.message() : "";
    switch (answer) {
      case AddressReport.Recorded it -> confirm(now.managers().contains(it.leader()));
      case AddressReport.Outdated it -> report.send(addresses, List.of(it.leader()));
      case AddressReport.Refused it -> log(it.message());
      case AddressReport.Unanswered it -> {
        if (!it.older().isEmpty()) {
          if (own.isToBeTold()) {
            report.send(addresses, it.older());
          }
          confirm(false);
          confirmed = true;
        }
      }
    }
  }

  /** Records success. Drops the operator's manager addresses once the leader's is stored. */
  private void confirm(boolean knowsLeader) throws IOException {
    if (closed) {
      return; // The files may already belong to the next address change.
    }
    own.told();
    refusal = "";
    if (knowsLeader) {
      own.giveManagers(List.of());
      links.tryManagers(List.of());
    }
    confirmed = own.givenManagers().isEmpty();
    askAll = !confirmed;
  }

  private void log(String message) {
    if (!message.equals(logged)) {
      logged = message;
      LOG.warn("{}", message);
    }
  }

  /** All known or possible control addresses of managers. */
  List<String> managers() {
    return Stream.of(
            Stream.ofNullable(links.heard().leader()),
            state.get().managers().stream(),
            links.hints().all().stream())
        .flatMap(each -> each)
        .distinct()
        .toList();
  }

  /** Adds operator-supplied manager addresses, which are tried until the leader is found. */
  void giveManagers(List<String> addresses) throws IOException {
    own.giveManagers(addresses);
    links.tryManagers(addresses);
    confirmed = false;
  }

  /** Why the leader would refuse the new addresses; empty if it accepts or does not answer. */
  Optional<String> refusalOf(SwarmState moved) throws InterruptedException {
    SwarmState now = state.get();
    // If this host is a clone of a manager, the original is still at the old address.
    Stream<String> original = now.isManager() ? Stream.of(now.advertised()) : Stream.empty();
    List<String> asked = Stream.concat(managers().stream(), original).distinct().toList();
    return report.decide(Moved.to(moved), asked) instanceof AddressReport.Refused refused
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
    Thread last = round;
    if (last != null) {
      last.interrupt();
    }
  }
}
