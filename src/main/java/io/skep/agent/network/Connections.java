package io.skep.agent.network;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.KernelReading.TablePlace;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Whom connections on this node may lead to. The kernel keeps sending packets of a connection where
 * it began, so those to endpoints that are gone must be forgotten, or their clients would wait in
 * vain.
 *
 * @param present endpoints that exist
 * @param ready those that take new connections
 * @param silent those whose node has stopped answering
 */
record Connections(Set<Target> present, Set<Target> ready, Set<Target> silent) {
  /** No connections. */
  static final Connections NONE = new Connections(Set.of(), Set.of(), Set.of());

  /** An address in a network; {@link NetworkEngine#MESH} stands for the routing mesh. */
  record Target(String network, String address) {}

  static Connections of(NetworkState state, Collection<NetworkedContainer> containers) {
    Set<String> networks = new HashSet<>();
    Set<Target> present = new HashSet<>();
    Set<Target> ready = new HashSet<>();
    Set<Target> silent = new HashSet<>();
    for (NetworkedContainer container : containers) {
      networks.addAll(container.addresses().keySet());
      TaskEndpoint task = state.tasks().get(container.task());
      boolean takes = task != null && task.ready();
      for (Map<String, String> each : List.of(container.addresses(), container.addresses6())) {
        String address = each.get(NetworkEngine.MESH);
        if (address != null) {
          add(new Target(NetworkEngine.MESH, address), takes, present, ready);
        }
      }
    }
    for (TaskEndpoint task : state.tasks().values()) {
      Peer node = state.nodes().get(task.node());
      for (Map.Entry<String, String> each : task.addresses().entrySet()) {
        if (networks.contains(each.getKey()) && node != null && !node.down()) {
          Set<Target> taking = node.silent() ? silent : ready;
          add(new Target(each.getKey(), each.getValue()), task.ready(), present, taking);
          OverlayNetwork network = state.networks().get(each.getKey());
          String ipv6 = network == null ? "" : OverlayNames.ipv6(network.pools(), each.getValue());
          if (!ipv6.isEmpty()) {
            add(new Target(each.getKey(), ipv6), task.ready(), present, taking);
          }
        }
      }
    }
    for (Peer node : state.nodes().values()) {
      if (!node.down()) {
        int number = node.number();
        Set<Target> taking = node.silent() ? silent : ready;
        add(new Target(NetworkEngine.MESH, MeshAddresses.ipv4(number)), true, present, taking);
        add(new Target(NetworkEngine.MESH, MeshAddresses.ipv6(number)), true, present, taking);
      }
    }
    return new Connections(present, ready, silent);
  }

  private static void add(Target target, boolean takes, Set<Target> present, Set<Target> ready) {
    present.add(target);
    if (takes) {
      ready.add(target);
    }
  }

  /**
   * Returns commands that end connections to what was there before and is gone now. Datagrams have
   * no connection that could end by itself, so they move on as soon as an endpoint is not ready.
   * Connections to a silent node stay, as it may return; those that it has not accepted yet move
   * on.
   */
  String endingSince(Connections before, Collection<NetworkedContainer> containers) {
    StringBuilder script = new StringBuilder();
    for (Target target : before.present) {
      if (!present.contains(target)) {
        end(target, "", containers, script);
      }
    }
    for (Target target : before.ready) {
      if (!ready.contains(target) && present.contains(target)) {
        end(target, "-p udp ", containers, script);
        if (silent.contains(target)) {
          end(target, "-p tcp --state SYN_SENT ", containers, script);
        }
      }
    }
    return script.toString();
  }

  private static void end(
      Target target, String which, Collection<NetworkedContainer> all, StringBuilder script) {
    String version = target.address().contains(":") ? "-f ipv6 " : "";
    String command = "conntrack -D " + version + which + "--reply-src " + target.address() + QUIET;
    if (target.network().equals(NetworkEngine.MESH)) {
      script.append(command);
    } else {
      for (NetworkedContainer container : all) {
        if (container.addresses().containsKey(target.network())) {
          script.append(new TablePlace(container.pid(), "").in(command));
        }
      }
    }
  }

  private static final String QUIET = " >/dev/null 2>&1\n";

  /**
   * Returns commands that let go of datagrams which were sent before a service could take them:
   * their sender would otherwise never reach it.
   */
  static String newlyReachable(TablePlace place, Ruleset before, Ruleset now) {
    StringBuilder script = new StringBuilder();
    if (place.pid() > 0 && before.equals(Ruleset.NONE)) {
      return ""; // The container has just started, or its table is written again.
    }
    for (String port : added("published", before, now)) {
      if (port.startsWith("udp . ")) {
        String number = port.substring("udp . ".length());
        script.append("conntrack -D -p udp --orig-port-dst ").append(number).append(QUIET);
      }
    }
    Set<String> vips = added("vips", before, now);
    if (!vips.isEmpty()) {
      String all = String.join(" ", vips);
      script.append(
          place.in(
              "sh -c 'for vip in "
                  + all
                  + "; do conntrack -D -p udp --orig-dst $vip; done'"
                  + QUIET));
    }
    return script.toString();
  }

  private static Set<String> added(String map, Ruleset before, Ruleset now) {
    Set<String> added = new HashSet<>(now.elements().getOrDefault(map, Ruleset.EMPTY).keySet());
    added.removeAll(before.elements().getOrDefault(map, Ruleset.EMPTY).keySet());
    return added;
  }
}
