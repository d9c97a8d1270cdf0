package io.skep.migration.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.IpBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Translates an overlay network to the Compose format, as far as {@code docker stack} reads it. */
final class ComposeNetwork {
  /**
   * Matches subnets that the swarm allocated from its default pool. These are left out of the file,
   * because the target swarm may have allocated them to other networks.
   */
  private static final Pattern DEFAULT_POOL_SUBNET = Pattern.compile("10\\.0\\.\\d+\\.0/24");

  /** An IPAM option that managers set automatically, so its omission is not reported. */
  private static final String IPAM_SERIAL_OPTION = "com.docker.network.ipam.serial";

  private ComposeNetwork() {}

  /** Fills in a network's declaration; returns the settings that Compose cannot express. */
  static List<String> translate(JsonNode network, ObjectNode to) {
    ComposeService.moveFields(
        network.deepCopy(),
        to,
        "Driver=driver",
        "Options=driver_opts",
        "Internal=internal",
        "Attachable=attachable",
        "Labels=labels");
    List<String> inexpressible = new ArrayList<>();
    if (network.path("EnableIPv6").asBoolean()) {
      inexpressible.add("EnableIPv6 true");
    }
    if (!network.path("EnableIPv4").asBoolean(true) && network.path("EnableIPv6").asBoolean()) {
      inexpressible.add("EnableIPv4 false");
    }
    JsonNode ipam = network.path("IPAM");
    String driver = ipam.path("Driver").asText("");
    if (!driver.isEmpty() && !driver.equals("default")) {
      to.withObjectProperty("ipam").put("driver", driver);
    }
    ipam.path("Options")
        .forEachEntry(
            (key, value) -> {
              if (!key.equals(IPAM_SERIAL_OPTION)) {
                inexpressible.add("IPAM/Options " + key + "=" + value.asText());
              }
            });
    for (JsonNode pool : ipam.path("Config")) {
      String subnet = pool.path("Subnet").asText("");
      if (!subnet.isEmpty()) {
        List<String> custom = nonDefaultSettings(pool, subnet);
        inexpressible.addAll(custom);
        if (!custom.isEmpty() || !DEFAULT_POOL_SUBNET.matcher(subnet).matches()) {
          to.withArray("/ipam/config").addObject().put("subnet", subnet);
        }
      }
    }
    return inexpressible;
  }

  private static List<String> nonDefaultSettings(JsonNode pool, String subnet) {
    List<String> settings = new ArrayList<>();
    String gateway = pool.path("Gateway").asText("").replaceFirst("/.*", "");
    if (!gateway.isEmpty()
        && !gateway.equals(IpBlock.text(IpBlock.plus(IpBlock.firstAddress(subnet), 1)))) {
      settings.add("Gateway " + gateway);
    }
    String range = pool.path("IPRange").asText("");
    if (!range.isEmpty()) {
      settings.add("IPRange " + range);
    }
    pool.path("AuxiliaryAddresses")
        .forEachEntry(
            (name, address) -> settings.add("AuxiliaryAddresses " + name + "=" + address.asText()));
    return settings;
  }
}
