package io.skep.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.DockerCli;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What the hosts themselves hold of the swarm's networks. */
final class NetworkTraces {
  /** Whatever is Skep's in a kernel. */
  private static final String LEFT =
      """
      ip -o link | grep -oE ' (ov|vx|skep)[^:@]*'
      nft list tables | grep skep
      ip rule | grep fwmark
      ip -6 rule | grep fwmark
      ip route show table all | grep -E 'table 5[34][0-9]{4}'
      ip neigh show nud permanent | grep -E 'dev (ov|vx)'
      ip addr show lo | grep 169.254
      iptables -S | grep -E 'vxm|skep'
      ip6tables -S | grep -E 'vxm|skep'
      ss -Hltn | grep -E ':(8080|90[0-9][0-9]) '
      """;

  /** What a kernel has for particular networks, tasks and the ports from 9000, one a line. */
  private static final String HELD =
      """
      ip -o link | grep -oE ' (ov|vx|skep)[^:@]*'
      ip neigh show nud permanent | grep -E 'dev (ov|vx)'
      bridge fdb | grep ' dst '
      nft -s list ruleset | grep -oE '(ov|vx)[0-9]+|[ _]90[0-9][0-9]([^0-9]|$)' | sed 's/^/nft /'
      iptables -S | grep -E 'ov[0-9]'
      ip6tables -S | grep -E 'ov[0-9]'
      ss -Hltn | grep -oE ':90[0-9][0-9] '
      """;

  private NetworkTraces() {}

  /**
   * What the kernels and engines have of networks, tasks and ports, each behind its host's name.
   */
  static Set<String> held(Swarm swarm) {
    Set<String> held = new TreeSet<>();
    for (Member member : swarm.members()) {
      DockerCli engine = member.host().docker();
      Stream.of(
              member.shell(HELD).out(),
              engine.ok("network", "ls", "--format", "network {{.Name}}"),
              engine.ok("ps", "--all", "--format", "container {{.Names}}"))
          .flatMap(String::lines)
          .forEach(line -> held.add(member.name() + ": " + line.strip()));
    }
    return held;
  }

  /** What each host holds that is Skep's, in the kernel's words. */
  static Map<String, String> left(Swarm swarm) {
    Map<String, String> left = new TreeMap<>();
    for (Member member : swarm.members()) {
      String found = member.shell(LEFT).out().strip();
      if (!found.isEmpty()) {
        left.put(member.name(), found);
      }
    }
    return left;
  }

  /** Names each address that two containers of a network have at this moment. */
  static List<String> heldTwice(Swarm swarm, String network) {
    Map<String, String> holders = new TreeMap<>();
    List<String> twice = new ArrayList<>();
    for (Member member : swarm.members()) {
      try {
        Api engine = new Api(member.host().engineUri(), Swarm.LIMIT);
        JsonNode containers = engine.get("/networks/" + network).json().path("Containers");
        for (JsonNode each : containers) {
          String holder = member.name() + " " + each.path("Name").asText();
          String address = each.path("IPv4Address").asText();
          String other = holders.put(address, holder);
          if (other != null) {
            twice.add(address + " is held by " + other + " and " + holder);
          }
        }
      } catch (IOException e) {
        // Its engine is off, and its containers with it.
      }
    }
    return twice;
  }
}
