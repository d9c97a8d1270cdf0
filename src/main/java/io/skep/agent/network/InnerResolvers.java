package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps an {@link InnerResolver} in each container of an overlay network. Not thread-safe. */
final class InnerResolvers implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(InnerResolvers.class);

  /** How many questions of all containers may wait for the engine. */
  private static final int MOST_PASSED = 1_000;

  private static final Executor THREADS = task -> Thread.ofVirtual().name("names").start(task);

  private final Semaphore passing = new Semaphore(MOST_PASSED, true);
  private final Map<Long, InnerResolver> byPid = new HashMap<>();

  /**
   * Opens those that are missing. Returns the first process of each container that has one; the
   * others go on asking the engine first.
   */
  Set<Long> open(NameTable names, List<NetworkedContainer> containers) {
    Map<Long, NetworkedContainer> clients = clients(names, containers);
    clients.forEach(
        (pid, container) -> {
          try {
            if (!byPid.containsKey(pid)) {
              byPid.put(pid, new InnerResolver(names, container, THREADS, passing));
            }
          } catch (IOException e) {
            LOG.debug("no resolver in container {}", container.name(), e);
          }
        });
    return clients.keySet().stream().filter(byPid::containsKey).collect(Collectors.toSet());
  }

  /** Replaces what they know, and closes those of other containers. */
  void know(NameTable names, List<NetworkedContainer> containers) throws IOException {
    Map<Long, NetworkedContainer> clients = clients(names, containers);
    for (Map.Entry<Long, InnerResolver> each : byPid.entrySet()) {
      NetworkedContainer container = clients.get(each.getKey());
      if (container == null) {
        each.getValue().close();
      } else {
        each.getValue().know(names, container);
      }
    }
    byPid.keySet().retainAll(clients.keySet());
  }

  private static Map<Long, NetworkedContainer> clients(
      NameTable names, List<NetworkedContainer> containers) {
    Map<Long, NetworkedContainer> clients = new HashMap<>();
    containers.stream()
        .filter(each -> names.hasAny(each.addresses().keySet()))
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
