package io.skep.agent.network.dns;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.model.spec.Ipv4Block;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a DNS resolver inside each container of an overlay network. Not thread-safe. */
public final class InnerResolvers implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(InnerResolvers.class);

  /** The limit on queries that wait for the engine's resolver, across all containers. */
  private static final int MAX_FORWARDED_QUERIES = 1_000;

  private static final Executor THREADS = task -> Thread.ofVirtual().name("names").start(task);

  private final Semaphore forwardPermits = new Semaphore(MAX_FORWARDED_QUERIES, true);
  private final Map<Long, InnerResolver> byPid = new HashMap<>();

  /** Containers with a new resolver; their old conntrack entries still bypass the redirect. */
  private final Set<Long> newlyOpened = new HashSet<>();

  /**
   * Starts the missing resolvers, and returns the nftables rules that redirect queries to them, by
   * container PID. A container whose resolver fails to start gets no rules, and keeps querying the
   * Docker Engine's resolver. The node's own name server listens at {@code hostAddresses}.
   */
  public Map<Long, List<String>> open(
      NameTable names, List<NetworkedContainer> containers, Set<String> hostAddresses) {
    Map<Long, List<String>> rules = new HashMap<>();
    // Resolvers suppress names in docker_gwbridge, where containers cannot reach each other.
    GwBridgeNames hiddenNames = GwBridgeNames.of(containers);
    servedContainers(names, containers)
        .forEach(
            (pid, container) -> {
              try {
                InnerResolver resolver = byPid.get(pid);
                if (resolver == null) {
                  resolver =
                      new InnerResolver(names, container, hiddenNames, THREADS, forwardPermits);
                  byPid.put(pid, resolver);
                  newlyOpened.add(pid);
                }
                boolean upstreamUnreachable =
                    usesNodeNameServer(container)
                        && !names.isReachableFrom(container, hostAddresses);
                rules.put(pid, resolver.rules(container, upstreamUnreachable));
              } catch (IOException e) {
                LOG.debug("no resolver in container {}", container.name(), e);
              }
            });
    return rules;
  }

  private static boolean usesNodeNameServer(NetworkedContainer container) {
    return Ipv4Block.address(container.resolver()).isPresent();
  }

  public boolean isEmpty() {
    return byPid.isEmpty();
  }

  /** Replaces the resolvers' records, and closes the resolvers of containers that are gone. */
  public void update(NameTable names, List<NetworkedContainer> containers) throws IOException {
    Map<Long, NetworkedContainer> clients = servedContainers(names, containers);
    GwBridgeNames hiddenNames = GwBridgeNames.of(containers);
    for (Map.Entry<Long, InnerResolver> each : byPid.entrySet()) {
      NetworkedContainer container = clients.get(each.getKey());
      if (container == null) {
        each.getValue().close();
      } else {
        each.getValue().update(names, container, hiddenNames);
      }
    }
    byPid.keySet().retainAll(clients.keySet());
    newlyOpened.stream().filter(byPid::containsKey).forEach(InnerResolver::flushBypassingSockets);
    newlyOpened.clear();
  }

  private static Map<Long, NetworkedContainer> servedContainers(
      NameTable names, List<NetworkedContainer> containers) {
    Map<Long, NetworkedContainer> clients = new HashMap<>();
    containers.stream()
        .filter(each -> names.hasAnyNetwork(each.addresses().keySet()) || usesNodeNameServer(each))
        .forEach(each -> clients.put(each.pid(), each));
    return clients;
  }

  @Override
  public void close() throws IOException {
    for (InnerResolver each : byPid.values()) {
      each.close();
    }
    byPid.clear();
  }
}
