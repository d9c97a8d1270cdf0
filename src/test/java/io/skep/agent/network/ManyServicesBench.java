package io.skep.agent.network;

import com.sun.management.OperatingSystemMXBean;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.network.datapath.Shell;
import io.skep.model.NodeId;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures what a changed task costs each node of a large swarm: {@code skep bench-many-services}.
 * It runs in a network namespace of its own, with further ones in place of containers. All services
 * are in one network, so each container has the rules of all of them.
 */
public final class ManyServicesBench {
  private static final int SERVICES = 1_000;
  private static final int TASKS = 10;
  private static final int PORTS = 100;
  private static final int NODES = 100;
  private static final int WARM_UP = 20;
  private static final int CHANGES = 30;
  private static final long IDLE_SECONDS = 10;
  private static final String NETWORK = "back";

  private final List<NetworkedContainer> containers = new ArrayList<>();
  private final Semaphore inLine = new Semaphore(0);
  private final ContainerNetworks networks;
  private long version = 1;

  private ManyServicesBench(List<Process> namespaces) {
    for (Process each : namespaces) {
      String address = address(0, containers.size());
      containers.add(
          new NetworkedContainer(
              "c" + containers.size(),
              "c" + containers.size(),
              id(0, containers.size()),
              each.pid(),
              Map.of(NETWORK, address),
              Map.of(),
              Map.of(address, "02:42:00:00:00:01"),
              Set.of(address),
              true,
              List.of(),
              Map.of(),
              "",
              List.of(),
              List.of()));
    }
    networks = NodeNetworks.start(new NodeId("n0"), engine());
    networks.setListener(done -> inLine.release());
  }

  /** Measures with one container on the node, and with ten. */
  public static void main(String[] arguments) throws Exception {
    Shell.run("iptables -N DOCKER-USER; ip link add ov4096 type bridge; ip link set ov4096 up");
    System.out.println(
        "| containers | published ports | one change, ms | processor time, ms: Skep | tools | all"
            + " | idle, percent of a core |");
    System.out.println("|---|---|---|---|---|---|---|");
    for (int count :
        arguments.length == 0 ? new int[] {1, 10} : new int[] {Integer.parseInt(arguments[0])}) {
      for (int ports : new int[] {0, PORTS}) {
        List<Process> namespaces = new ArrayList<>();
        for (int i = 0; i < count; i++) {
          namespaces.add(new ProcessBuilder("unshare", "--net", "sleep", "100000").start());
        }
        LockSupport.parkNanos(1_000_000_000);
        for (Process each : namespaces) {
          // The kernel is quicker to list the connections of a container that has none.
          Shell.run(
              "nsenter -n -t %d conntrack -I -t 9999 -p udp -s 10.0.0.9 -d 10.0.0.1 --sport 9 --dport 53"
                  .formatted(each.pid()));
        }
        new ManyServicesBench(namespaces).run(ports);
        namespaces.forEach(Process::destroyForcibly);
      }
    }
    System.exit(0);
  }

  private void run(int ports) throws Exception {
    networks.update(all(ports));
    inLine.acquire();
    double[] took = new double[CHANGES];
    long[] before = new long[2];
    for (int i = -WARM_UP; i < CHANGES; i++) {
      if (i == 0) {
        before = processorNanos();
      }
      inLine.drainPermits();
      long began = System.nanoTime();
      networks.update(change(i + WARM_UP));
      inLine.acquire();
      if (i >= 0) {
        took[i] = (System.nanoTime() - began) / 1e6;
      }
    }
    double[] each = since(before, CHANGES);
    before = processorNanos();
    LockSupport.parkNanos(IDLE_SECONDS * 1_000_000_000);
    double[] idle = since(before, IDLE_SECONDS);
    Arrays.sort(took);
    System.out.printf(
        Locale.ROOT,
        "| %d | %d | %.0f (%.0f to %.0f) | %.0f | %.0f | %.0f | %.1f |%n",
        containers.size(),
        ports,
        took[CHANGES / 2],
        took[0],
        took[CHANGES - 1],
        each[0],
        each[1],
        each[0] + each[1],
        (idle[0] + idle[1]) / 10);
    networks.leave();
  }

  /** Processor time since then for each of so many parts, in milliseconds. */
  private static double[] since(long[] before, long parts) throws IOException {
    long[] now = processorNanos();
    return new double[] {(now[0] - before[0]) / 1e6 / parts, (now[1] - before[1]) / 1e6 / parts};
  }

  /** The processor time of this process, and that of its children that have ended. */
  private static long[] processorNanos() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] words = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    long children = Long.parseLong(words[13]) + Long.parseLong(words[14]);
    var own = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return new long[] {own.getProcessCpuTime(), children * 10_000_000};
  }

  private Engine engine() {
    return (Engine)
        Proxy.newProxyInstance(
            ManyServicesBench.class.getClassLoader(),
            new Class<?>[] {Engine.class, NetworkEngine.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "isLocal" -> true;
                  case "forwardsIpv6ForSwarm" -> false;
                  case "networkedContainers" -> containers;
                  case "containers" -> Set.of();
                  case "watchNetworks" -> {
                    LockSupport.parkNanos(Long.MAX_VALUE);
                    yield null;
                  }
                  default -> throw new UnsupportedOperationException(method.toString());
                });
  }

  private NetworkUpdate all(int ports) {
    List<Peer> nodes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      nodes.add(new Peer("n" + i, "n" + i, "192.0.2." + (i + 1), i + 1, false, ""));
    }
    List<ServiceEndpoint> services = new ArrayList<>();
    List<TaskEndpoint> tasks = new ArrayList<>();
    for (int i = 0; i < SERVICES; i++) {
      services.add(
          new ServiceEndpoint(
              "s" + i,
              "service" + i,
              Map.of(NETWORK, address(i, TASKS)),
              Map.of(NETWORK, List.of()),
              i >= ports
                  ? List.of()
                  : List.of(new PortConfig(null, "tcp", 80, 20_000 + i, "ingress")),
              false));
      for (int k = 0; k < TASKS; k++) {
        tasks.add(task(i, k, true));
      }
    }
    OverlayNetwork network =
        new OverlayNetwork(
            NETWORK,
            NETWORK,
            4096,
            List.of(new IpamPool("10.0.0.0/16", null, "10.0.0.1", Map.of())),
            false,
            false,
            Map.of());
    return new NetworkUpdate(
        version++, true, false, 4789, nodes, List.of(network), services, tasks, List.of());
  }

  /** One task of a service is ready no more, or again. */
  private NetworkUpdate change(int number) {
    TaskEndpoint task = task(1 + number / 2 % (SERVICES - 1), 3, number % 2 == 1);
    return new NetworkUpdate(
        version++, false, false, 4789, List.of(), List.of(), List.of(), List.of(task), List.of());
  }

  private static TaskEndpoint task(int service, int number, boolean ready) {
    // The first service's tasks are on this node.
    String node = "n" + (service == 0 ? 0 : 1 + (service + number) % (NODES - 1));
    return new TaskEndpoint(
        id(service, number),
        "service" + service + "." + number,
        List.of(),
        "s" + service,
        node,
        Map.of(NETWORK, address(service, number)),
        ready);
  }

  private static String id(int service, int number) {
    return "t" + service + "x" + number;
  }

  private static String address(int service, int number) {
    int place = 256 + service * (TASKS + 1) + number;
    return "10.0." + place / 256 + "." + place % 256;
  }
}
