package io.skep.daemon.peers;

import io.skep.api.gate.SwarmJoin;
import io.skep.api.http.ApiException;
import io.skep.membership.discovery.Discovery;
import io.skep.node.AdvertiseAddress;
import io.skep.transport.ControlClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the services in {@code skep.discovery} for managers, to join or to find them again. */
public final class ManagerDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerDiscovery.class);
  private static final Executor AFTER_COOLDOWN =
      CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS, Thread::startVirtualThread);

  private final AtomicBoolean searching = new AtomicBoolean();
  private final Set<String> loggedErrors = ConcurrentHashMap.newKeySet();
  private final List<Discovery> sources;

  public ManagerDiscovery(List<Discovery> sources) {
    this.sources = sources;
  }

  /** Resolves a join's discovery URLs; throws {@link ApiException} if none has an address. */
  public SwarmJoin resolve(SwarmJoin join) {
    List<String> managers = new ArrayList<>();
    try {
      for (String address : join.managers()) {
        managers.addAll(
            address.startsWith(Discovery.SCHEME)
                ? find(address.equals(Discovery.SCHEME) ? sources : List.of(Discovery.of(address)))
                : List.of(address));
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new ApiException(e instanceof IOException ? 503 : 400, String.valueOf(e.getMessage()));
    }
    return new SwarmJoin(
        join.listenHost(),
        join.listenPort(),
        join.advertiseHost(),
        join.advertisePort(),
        managers,
        join.token(),
        join.availability(),
        join.dataPathHost(),
        join.interfaces());
  }

  private static List<String> find(List<Discovery> sources) throws IOException {
    return Discovery.findAll(sources).stream()
        .map(ControlClient::address)
        .map(each -> new AdvertiseAddress.HostPort(each.getHostString(), each.getPort()).toString())
        .toList();
  }

  /** Searches in the background, unless a search ran within the last five seconds. */
  void search(Consumer<List<String>> onFound) {
    if (sources.isEmpty() || searching.getAndSet(true)) {
      return;
    }
    Thread.startVirtualThread(
        () -> {
          try {
            onFound.accept(find(sources));
          } catch (IOException | IllegalArgumentException e) {
            warnOnce(e);
          } finally {
            AFTER_COOLDOWN.execute(() -> searching.set(false));
          }
        });
  }

  private void warnOnce(Exception error) {
    if (loggedErrors.add(String.valueOf(error.getMessage()))) {
      LOG.warn("{}; will retry", error.getMessage());
    }
  }
}
