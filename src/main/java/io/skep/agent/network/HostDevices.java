package io.skep.agent.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.OverlayNames;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The network devices of a host, in the order in which they were made.
 *
 * @param outer the name of the one with the default route; empty if there is none
 */
record HostDevices(List<Device> all, String outer) {
  /** Prints what {@link #parse} reads. */
  static final String SCRIPT = "ip -j addr show; ip -j route show default\n";

  /**
   * A network device.
   *
   * @param connected whether something is at its other end; for a bridge, a container
   * @param addresses those of global scope, with their prefix lengths
   */
  record Device(String name, boolean connected, List<String> addresses) {
    /** Its first address of an IP version, with the prefix length. */
    Optional<String> cidr(boolean ipv6) {
      return addresses.stream().filter(each -> each.contains(":") == ipv6).findFirst();
    }

    /** The same without the prefix length. */
    Optional<String> address(boolean ipv6) {
      return cidr(ipv6).map(HostDevices::bare);
    }
  }

  static HostDevices parse(String printed) throws IOException {
    List<JsonNode> parts =
        PlainJson.MAPPER
            .readerFor(JsonNode.class)
            .<JsonNode>readValues(PlainJson.MAPPER.createParser(printed))
            .readAll();
    if (parts.size() != 2) {
      throw new IOException("the program ip does not list the host's devices and routes");
    }
    List<Device> all = new ArrayList<>();
    for (JsonNode device : parts.getFirst()) {
      List<String> addresses = new ArrayList<>();
      for (JsonNode each : device.path("addr_info")) {
        if (each.path("scope").asText().equals("global")) {
          addresses.add(each.path("local").asText() + "/" + each.path("prefixlen").asText());
        }
      }
      boolean connected = device.path("flags").toString().contains("LOWER_UP");
      all.add(new Device(device.path("ifname").asText(), connected, addresses));
    }
    return new HostDevices(all, parts.getLast().path(0).path("dev").asText());
  }

  Optional<Device> named(String name) {
    return all.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** The device that has this address. */
  Optional<Device> with(String address) {
    InetAddress wanted = InetAddress.ofLiteral(address);
    return all.stream()
        .filter(
            each ->
                each.addresses().stream()
                    .anyMatch(own -> InetAddress.ofLiteral(bare(own)).equals(wanted)))
        .findFirst();
  }

  /** The bridges of overlay networks. */
  List<Device> overlays() {
    return all.stream().filter(each -> OverlayNames.isOverlay(each.name())).toList();
  }

  /** Returns an address without its prefix length. */
  static String bare(String cidr) {
    return cidr.split("/", 2)[0];
  }
}
