package io.skep.api.network;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiVersion;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.GoTime;
import io.skep.entity.network.Network;
import io.skep.model.NetworkId;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.state.AddressAllocations;
import io.skep.state.NetworkAddresses;
import io.skep.state.Subnet;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Encodes the swarm's networks as the API shows them. */
public final class NetworkJson {
  private NetworkJson() {}

  static JsonNode forList(
      NetworkId id, Network network, AddressAllocations addresses, ApiVersion version) {
    return DockerMapper.parse(render(id, network, addresses, version, false));
  }

  /** Encodes a single network. Since API 1.52 this includes the number of addresses in use. */
  static byte[] forInspect(
      NetworkId id, Network network, AddressAllocations addresses, ApiVersion version) {
    return render(id, network, addresses, version, version.atLeast(1, 52));
  }

  private static byte[] render(
      NetworkId id,
      Network network,
      AddressAllocations addresses,
      ApiVersion version,
      boolean withStatus) {
    NetworkAddresses allocated = addresses.of(id).orElse(null);
    return DockerMapper.write(
        json -> {
          json.writeStartObject();
          write(json, id, network, allocated, version);
          if (withStatus && allocated != null) {
            writeAddressUsage(json, allocated);
          }
          json.writeEndObject();
        });
  }

  private static void writeAddressUsage(JsonGenerator json, NetworkAddresses allocated)
      throws IOException {
    json.writeObjectFieldStart("Status");
    json.writeObjectFieldStart("IPAM");
    json.writeObjectFieldStart("Subnets");
    for (Subnet subnet : allocated.subnets()) {
      json.writeObjectFieldStart(subnet.block().toString());
      json.writeNumberField("IPsInUse", subnet.usedCount());
      json.writeNumberField("DynamicIPsAvailable", subnet.freeCount());
      json.writeEndObject();
    }
    json.writeEndObject();
    json.writeEndObject();
    json.writeEndObject();
  }

  private static void write(
      JsonGenerator json,
      NetworkId id,
      Network network,
      @Nullable NetworkAddresses allocated,
      ApiVersion version)
      throws IOException {
    NetworkSpec spec = network.spec();
    boolean nodeLocal = !spec.usesOverlayDriver();
    json.writeStringField("Name", network.name());
    json.writeStringField("Id", id.value());
    json.writeStringField("Created", GoTime.format(network.createdAt()));
    json.writeStringField("Scope", "swarm");
    json.writeStringField(
        "Driver", nodeLocal || allocated != null ? String.valueOf(spec.driver()) : "");
    if (version.atLeast(1, 48)) {
      json.writeBooleanField("EnableIPv4", true);
    }
    json.writeBooleanField("EnableIPv6", spec.ipv6());
    writeIpam(json, spec, allocated, nodeLocal);
    json.writeBooleanField("Internal", spec.internal());
    json.writeBooleanField("Attachable", spec.attachable());
    json.writeBooleanField("Ingress", spec.ingress());
    json.writeObjectFieldStart("ConfigFrom");
    String config = spec.configFrom();
    json.writeStringField("Network", config == null ? "" : config);
    json.writeEndObject();
    json.writeBooleanField("ConfigOnly", false);
    json.writeNullField("Containers");
    json.writeObjectField(
        "Options",
        allocated == null ? nodeLocalOptions(spec, nodeLocal) : options(spec, allocated));
    Map<String, String> labels = spec.labels();
    json.writeObjectField("Labels", labels == null || labels.isEmpty() ? null : labels);
  }

  private static void writeIpam(
      JsonGenerator json, NetworkSpec spec, @Nullable NetworkAddresses allocated, boolean nodeLocal)
      throws IOException {
    List<IpamPool> pools = poolsToShow(spec, allocated, nodeLocal);
    boolean hasPools = pools != null && !pools.isEmpty();
    json.writeObjectFieldStart("IPAM");
    json.writeStringField(
        "Driver", hasPools ? Objects.requireNonNullElse(spec.ipamDriver(), "default") : "");
    json.writeObjectField("Options", allocated == null ? spec.ipamOptions() : ipamOptions(spec));
    json.writeObjectField(
        "Config", pools == null ? null : pools.stream().map(IpamPool::normalized).toList());
    json.writeEndObject();
  }

  /** Returns the allocated pools, or a node-local network's requested ones (nodes may add more). */
  private static @Nullable List<IpamPool> poolsToShow(
      NetworkSpec spec, @Nullable NetworkAddresses allocated, boolean nodeLocal) {
    if (allocated != null) {
      return allocated.pools();
    }
    return nodeLocal ? Objects.requireNonNullElse(spec.pools(), List.of()) : null;
  }

  /** Like Swarm, adds the option for serial address allocation if the client sent any options. */
  private static @Nullable Map<String, String> ipamOptions(NetworkSpec spec) {
    Map<String, String> requested = spec.ipamOptions();
    if (requested == null) {
      return null;
    }
    Map<String, String> options = new TreeMap<>(requested);
    options.putIfAbsent("com.docker.network.ipam.serial", "true");
    return options;
  }

  private static @Nullable Map<String, String> nodeLocalOptions(
      NetworkSpec spec, boolean nodeLocal) {
    Map<String, String> requested = spec.options();
    return !nodeLocal || requested == null || requested.isEmpty() ? null : requested;
  }

  public static Map<String, String> options(NetworkSpec spec, NetworkAddresses allocated) {
    Map<String, String> options = new TreeMap<>();
    Map<String, String> requested = spec.options();
    if (requested != null) {
      options.putAll(requested);
    }
    options.put(
        NetworkSpec.VXLANS_OPTION,
        allocated.vxlans().stream().map(String::valueOf).collect(Collectors.joining(",")));
    return options;
  }
}
