package io.skep.daemon.swarm;

import io.skep.api.control.LocalManager;
import io.skep.api.gate.AddressChange;
import io.skep.api.http.ApiException;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.node.AddressMove;
import io.skep.node.AddressUse;
import io.skep.node.AdvertiseAddress;
import io.skep.node.OwnAddress;
import io.skep.node.SwarmState;
import io.skep.node.SwarmStateFile;
import io.skep.transport.ControlClient;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects and stores changes of the node's addresses, which apply when the node restarts. */
final class NodeAddress implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAddress.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final OwnAddress ownAddress; // compares the stored addresses with the host's
  private final SwarmStateFile stateFile;

  /** Whether the ports were opened while an address was missing, and so are bound elsewhere. */
  private final boolean boundToFallback;

  private volatile @Nullable AddressExchange exchange;
  private volatile @Nullable Thread watchThread;
  private volatile Optional<String> changeRefusal = Optional.empty();
  private volatile String lastWarning = "";
  private volatile boolean isStoreFailureLogged;

  /** Must be created before the node opens its ports. */
  NodeAddress(Path directory, SwarmStateFile stateFile) {
    this.ownAddress = new OwnAddress(directory);
    this.stateFile = stateFile;
    this.boundToFallback = !ownAddress.missing(stateFile.current()).isEmpty();
  }

  /** Starts to exchange addresses with the managers; {@code manager} is null on workers. */
  void start(ControlClient client, ManagerConnections connections, @Nullable LocalManager manager) {
    ownAddress.recordLocalAddresses(stateFile.current());
    exchange = new AddressExchange(ownAddress, stateFile::current, client, connections, manager);
  }

  private AddressExchange exchange() {
    return Objects.requireNonNull(exchange, "start was not called");
  }

  /** Starts to watch; {@code restart} gets the state to restart with, repeatedly until closed. */
  void watch(Consumer<SwarmState> restart) {
    watchThread = Thread.ofVirtual().name("address-watch").start(() -> keepWatching(restart));
  }

  private void keepWatching(Consumer<SwarmState> restart) {
    long lastSeenNanos = System.nanoTime();
    boolean hadAddresses = !boundToFallback;
    try {
      while (true) {
        exchange().poll();
        SwarmState current = stateFile.current();
        Optional<String> problem = ownAddress.problem(current);
        if (hadAddresses) {
          lastSeenNanos = System.nanoTime();
        }
        hadAddresses = problem.isEmpty();
        if (problem.isPresent()) {
          warnOnChange(problem.get());
          Optional<SwarmState> next =
              findReplacement(current, Duration.ofNanos(System.nanoTime() - lastSeenNanos));
          if (next.isPresent() && mayAdopt(next.get())) {
            restart.accept(next.get());
          }
        } else if (boundToFallback) {
          restart.accept(current);
        }
        Thread.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Whether to adopt new addresses. A manager that may be a clone (such as a copied VM) asks the
   * leader first, because a clone of the only manager would accept its own address report.
   */
  private boolean mayAdopt(SwarmState next) throws InterruptedException {
    changeRefusal =
        next.isManager() && mayBeClone(stateFile.current())
            ? exchange().refusalOf(next)
            : Optional.empty();
    return changeRefusal.isEmpty();
  }

  private Optional<SwarmState> findReplacement(SwarmState current, Duration missingFor) {
    try {
      return Optional.of(
              ownAddress.withReplacements(current, missingFor, () -> findSourceAddress(current)))
          .filter(it -> !it.equals(current));
    } catch (IOException e) {
      warnOnChange("could not read this host's addresses: " + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Returns the local address from which this host reaches a manager. Connects to find out, because
   * while a VPN is down the default route leads to every address. A sole manager has nobody to
   * connect to, and uses the route.
   */
  private Optional<InetAddress> findSourceAddress(SwarmState current) {
    return current.isManager() && !exchange().hasOtherManagers()
        ? SourceAddress.findByRoute(ControlClient.address(current.controlAddress()))
        : exchange().managerAddresses().stream()
            .flatMap(each -> SourceAddress.findByConnecting(ControlClient.address(each)).stream())
            .findFirst();
  }

  private void warnOnChange(String message) {
    if (!message.equals(lastWarning)) {
      lastWarning = message;
      LOG.warn("{}", message);
    }
  }

  /** Stores the addresses that {@link #watch} has found; returns whether that succeeded. */
  boolean tryStore(SwarmState found) {
    try {
      store(found);
      return true;
    } catch (IOException e) {
      if (!isStoreFailureLogged) {
        isStoreFailureLogged = true;
        LOG.warn("could not store this node's new address, will retry: {}", e.getMessage());
      }
      return false;
    }
  }

  /**
   * Stores the addresses that an operator has given, and returns whether they have changed. Blocks.
   * Throws {@link ApiException} if another host has this node's identity.
   */
  boolean changeAddresses(AddressChange request)
      throws IOException, AdvertiseAddress.InvalidAddressException, InterruptedException {
    AddressMove move = AddressMove.of(request.address(), request.dataPath());
    SwarmState current = stateFile.current();
    SwarmState next = move.applyTo(current);
    if (!request.managers().isEmpty()) {
      exchange().addManagerAddresses(request.managers());
    }
    Optional<String> refusal =
        request.address() != null && mayBeClone(current)
            ? exchange().refusalOf(next)
            : Optional.empty();
    if (refusal.isPresent()) {
      throw new ApiException(409, refusal.get());
    }
    ownAddress.recordSources(move.sources(next));
    boolean changed = store(next);
    ownAddress.recordLocalAddresses(next);
    return changed;
  }

  /** A host that still has the node's address and reaches the leader is not a clone. */
  private boolean mayBeClone(SwarmState current) {
    return ownAddress.missing(current).contains(AddressUse.ADVERTISED)
        || leaderRefusal().isPresent()
        || (!current.isManager() && !exchange().isConnectedToLeader());
  }

  private boolean store(SwarmState next) throws IOException {
    SwarmState previous = stateFile.current();
    if (previous.withAddressesOf(next).equals(previous)) {
      return false;
    }
    ownAddress.markChanged();
    stateFile.change(current -> current.withAddressesOf(next));
    LOG.info(
        "this node advertises {} (was {}), listens on {}, and has the data path address {}",
        next.advertiseAddress(),
        previous.advertiseAddress(),
        next.listenAddress(),
        Objects.requireNonNullElse(next.dataPathAddress(), next.advertiseAddress()));
    return true;
  }

  /** Why other nodes cannot reach this one, with a remedy; empty if the addresses are fine. */
  Optional<String> problem() {
    return ownAddress.problem(stateFile.current());
  }

  /** Why the leader refuses this node's addresses; empty if it does not. */
  Optional<String> leaderRefusal() {
    return Optional.ofNullable(exchange)
        .flatMap(AddressExchange::refusal)
        .or(() -> changeRefusal.filter(_ -> problem().isPresent()));
  }

  /** Whether this is one of several managers, has no leader, and has a new or lost address. */
  boolean isManagerCutOff() {
    AddressExchange running = exchange;
    return running != null
        && running.hasOtherManagers()
        && !running.isConnectedToLeader()
        && (ownAddress.hasUnreportedChange() || problem().isPresent());
  }

  @Override
  public void close() {
    Optional.ofNullable(watchThread).ifPresent(Thread::interrupt);
    Optional.ofNullable(exchange).ifPresent(AddressExchange::close);
  }
}
