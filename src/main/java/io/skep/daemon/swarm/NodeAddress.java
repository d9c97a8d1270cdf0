package io.skep.daemon.swarm;

import io.skep.api.control.LocalManager;
import io.skep.api.gate.NodeMove;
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

/**
 * Watches that the host still has the addresses of the running node, and stores new ones when they
 * change. The node must be restarted to use new addresses.
 */
final class NodeAddress implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAddress.class);
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private final OwnAddress own;
  private final SwarmStateFile file;

  /** Whether the ports were opened while an address was missing, and so are bound elsewhere. */
  private final boolean openedElsewhere;

  private volatile @Nullable AddressExchange exchange;
  private volatile @Nullable Thread watch;
  private volatile Optional<String> followRefusal = Optional.empty();
  private volatile String logged = "";
  private volatile boolean isFollowFailureLogged;

  /** Must be created before the node opens its ports. */
  NodeAddress(Path folder, SwarmStateFile file) {
    this.own = new OwnAddress(folder);
    this.file = file;
    this.openedElsewhere = !own.missing(file.now()).isEmpty();
  }

  /** Starts to exchange addresses with the managers; {@code manager} is null on workers. */
  void begin(ControlClient client, ManagerConnections links, @Nullable LocalManager manager) {
    own.note(file.now());
    exchange = new AddressExchange(own, file::now, client, links, manager);
  }

  private AddressExchange exchange() {
    return Objects.requireNonNull(exchange, "begin was not called");
  }

  /**
   * Starts to watch the host's addresses.
   *
   * @param restart receives the state to restart the node with; called repeatedly until closed
   */
  void watch(Consumer<SwarmState> restart) {
    watch = Thread.ofVirtual().name("address-watch").start(() -> keepWatching(restart));
  }

  private void keepWatching(Consumer<SwarmState> restart) {
    long completeAt = System.nanoTime();
    boolean wasComplete = !openedElsewhere;
    try {
      while (true) {
        exchange().step();
        SwarmState now = file.now();
        Optional<String> trouble = own.trouble(now);
        if (wasComplete) {
          completeAt = System.nanoTime();
        }
        wasComplete = trouble.isEmpty();
        if (trouble.isPresent()) {
          log(trouble.get());
          Optional<SwarmState> next =
              replacement(now, Duration.ofNanos(System.nanoTime() - completeAt));
          if (next.isPresent() && mayFollow(next.get())) {
            restart.accept(next.get());
          }
        } else if (openedElsewhere) {
          restart.accept(now);
        }
        Thread.sleep(PERIOD);
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Whether to adopt new addresses. A manager that may be a clone asks the leader first, because a
   * clone of the only manager would accept its own report.
   */
  private boolean mayFollow(SwarmState next) throws InterruptedException {
    followRefusal =
        next.isManager() && mayBeCopy(file.now()) ? exchange().refusalOf(next) : Optional.empty();
    return followRefusal.isEmpty();
  }

  private Optional<SwarmState> replacement(SwarmState now, Duration missing) {
    try {
      return Optional.of(own.followed(now, missing, () -> routed(now)))
          .filter(it -> !it.equals(now));
    } catch (IOException e) {
      log("could not read this host's addresses: " + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Returns the local address from which this host reaches a manager. Connects to find out, because
   * while a VPN is down the default route leads to every address. A sole manager has nobody to
   * connect to, and uses the route.
   */
  private Optional<InetAddress> routed(SwarmState now) {
    return now.isManager() && !exchange().hasOtherManagers()
        ? SourceAddress.routedTo(ControlClient.address(now.advertised()))
        : exchange().managers().stream()
            .flatMap(each -> SourceAddress.connectedTo(ControlClient.address(each)).stream())
            .findFirst();
  }

  private void log(String message) {
    if (!message.equals(logged)) {
      logged = message;
      LOG.warn("{}", message);
    }
  }

  /** Stores the addresses that {@link #watch} has found; returns whether that succeeded. */
  boolean follow(SwarmState found) {
    try {
      store(found);
      return true;
    } catch (IOException e) {
      if (!isFollowFailureLogged) {
        isFollowFailureLogged = true;
        LOG.warn("could not store this node's new address, will retry: {}", e.getMessage());
      }
      return false;
    }
  }

  /**
   * Stores the addresses that an operator has given; blocks.
   *
   * @return whether the node's addresses have changed
   * @throws ApiException if another host has this node's identity
   */
  boolean move(NodeMove request)
      throws IOException, AdvertiseAddress.Unusable, InterruptedException {
    AddressMove move = AddressMove.of(request.address(), request.dataPath());
    SwarmState now = file.now();
    SwarmState next = move.applyTo(now);
    if (!request.managers().isEmpty()) {
      exchange().giveManagers(request.managers());
    }
    Optional<String> refusal =
        request.address() != null && mayBeCopy(now) ? exchange().refusalOf(next) : Optional.empty();
    if (refusal.isPresent()) {
      throw new ApiException(409, refusal.get());
    }
    own.choose(move.sources(next));
    boolean changed = store(next);
    own.note(next);
    return changed;
  }

  /** Whether this host may be a clone of the node. One that has its address and leader is not. */
  private boolean mayBeCopy(SwarmState now) {
    return own.missing(now).contains(AddressUse.ADVERTISED)
        || refusal().isPresent()
        || (!now.isManager() && !exchange().isConnected());
  }

  private boolean store(SwarmState next) throws IOException {
    SwarmState before = file.now();
    if (before.withAddressesOf(next).equals(before)) {
      return false;
    }
    own.moved();
    file.change(now -> now.withAddressesOf(next));
    LOG.info(
        "this node advertises {} (was {}), listens on {}, and has the data path address {}",
        next.advertiseAddress(),
        before.advertiseAddress(),
        next.listenAddress(),
        Objects.requireNonNullElse(next.dataPathAddress(), next.advertiseAddress()));
    return true;
  }

  /** Why other nodes cannot reach this one, with a remedy; empty if the addresses are fine. */
  Optional<String> trouble() {
    return own.trouble(file.now());
  }

  /** Why the leader refuses this node's addresses; empty if it does not. */
  Optional<String> refusal() {
    return Optional.ofNullable(exchange)
        .flatMap(AddressExchange::refusal)
        .or(() -> followRefusal.filter(_ -> trouble().isPresent()));
  }

  /** Whether this is one of several managers, has no leader, and has a new or lost address. */
  boolean isManagerCutOff() {
    AddressExchange running = exchange;
    return running != null
        && running.hasOtherManagers()
        && !running.isConnected()
        && (own.isToBeTold() || trouble().isPresent());
  }

  @Override
  public void close() {
    Optional.ofNullable(watch).ifPresent(Thread::interrupt);
    Optional.ofNullable(exchange).ifPresent(AddressExchange::close);
  }
}
