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

/**
 * Looks up manager addresses in the discovery services configured in {@code skep.discovery}, to
 * join a swarm or to find its managers again.
 */
public final class ManagerDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerDiscovery.class);
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS, Thread::startVirtualThread);

  private final AtomicBoolean searching = new AtomicBoolean();
  private final Set<String> reported = ConcurrentHashMap.newKeySet();
  private final List<Discovery> places;

  public ManagerDiscovery(List<Discovery> places) {
    this.places = places;
  }

  /** Resolves a join's discovery URLs; throws {@link ApiException} if none has an address. */
  public SwarmJoin resolve(SwarmJoin join) {
    List<String> managers = new ArrayList<>();
    try {
      for (String given : join.managers()) {
        managers.addAll(
            given.startsWith(Discovery.SCHEME)
                ? find(given.equals(Discovery.SCHEME) ? places : List.of(Discovery.of(given)))
                : List.of(given));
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

  private static List<String> find(List<Discovery> places) throws IOException {
    return Discovery.findAll(places).stream()
        .map(ControlClient::address)
        .map(each -> new AdvertiseAddress.HostPort(each.getHostString(), each.getPort()).toString())
        .toList();
  }

  /** Searches in the background, unless a search ran within the last five seconds. */
  void search(Consumer<List<String>> found) {
    if (places.isEmpty() || searching.getAndSet(true)) {
      return;
    }
    Thread.startVirtualThread(
        () -> {
          try {
            found.accept(find(places));
          } catch (IOException | IllegalArgumentException e) {
            report(e);
          } finally {
            LATER.execute(() -> searching.set(false));
          }
        });
  }

  private void report(Exception trouble) {
    if (reported.add(String.valueOf(trouble.getMessage()))) {
      LOG.warn("{}; will retry", trouble.getMessage());
    }
  }
}
