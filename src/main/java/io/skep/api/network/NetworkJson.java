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

  /** Encodes a network as an element of a list. */
  static JsonNode listed(
      NetworkId id, Network network, AddressAllocations addresses, ApiVersion version) {
    return DockerMapper.parse(render(id, network, addresses, version, false));
  }

  /** Encodes a single network. Since API 1.52 this includes the number of addresses in use. */
  static byte[] inspected(
      NetworkId id, Network network, AddressAllocations addresses, ApiVersion version) {
    return render(id, network, addresses, version, version.atLeast(1, 52));
  }

  private static byte[] render(
      NetworkId id,
      Network network,
      AddressAllocations addresses,
      ApiVersion version,
      boolean status) {
    NetworkAddresses cut = addresses.of(id).orElse(null);
    return DockerMapper.write(
        json -> {
          json.writeStartObject();
          write(json, id, network, cut, version);
          if (status && cut != null) {
            taken(json, cut);
          }
          json.writeEndObject();
        });
  }

  private static void taken(JsonGenerator json, NetworkAddresses cut) throws IOException {
    json.writeObjectFieldStart("Status");
    json.writeObjectFieldStart("IPAM");
    json.writeObjectFieldStart("Subnets");
    for (Subnet subnet : cut.subnets()) {
      json.writeObjectFieldStart(subnet.block().toString());
      json.writeNumberField("IPsInUse", subnet.taken());
      json.writeNumberField("DynamicIPsAvailable", subnet.free());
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
      @Nullable NetworkAddresses cut,
      ApiVersion version)
      throws IOException {
    NetworkSpec spec = network.spec();
    boolean local = !spec.spans();
    json.writeStringField("Name", network.name());
    json.writeStringField("Id", id.value());
    json.writeStringField("Created", GoTime.format(network.createdAt()));
    json.writeStringField("Scope", "swarm");
    json.writeStringField("Driver", local || cut != null ? String.valueOf(spec.driver()) : "");
    if (version.atLeast(1, 48)) {
      json.writeBooleanField("EnableIPv4", true);
    }
    json.writeBooleanField("EnableIPv6", spec.ipv6());
    pools(json, spec, cut, local);
    json.writeBooleanField("Internal", spec.internal());
    json.writeBooleanField("Attachable", spec.attachable());
    json.writeBooleanField("Ingress", spec.ingress());
    json.writeObjectFieldStart("ConfigFrom");
    String config = spec.configFrom();
    json.writeStringField("Network", config == null ? "" : config);
    json.writeEndObject();
    json.writeBooleanField("ConfigOnly", false);
    json.writeNullField("Containers");
    json.writeObjectField("Options", cut == null ? own(spec, local) : options(spec, cut));
    Map<String, String> labels = spec.labels();
    json.writeObjectField("Labels", labels == null || labels.isEmpty() ? null : labels);
  }

  private static void pools(
      JsonGenerator json, NetworkSpec spec, @Nullable NetworkAddresses cut, boolean local)
      throws IOException {
    List<IpamPool> pools = shown(spec, cut, local);
    boolean any = pools != null && !pools.isEmpty();
    json.writeObjectFieldStart("IPAM");
    json.writeStringField(
        "Driver", any ? Objects.requireNonNullElse(spec.ipamDriver(), "default") : "");
    json.writeObjectField("Options", cut == null ? spec.ipamOptions() : ipamOptions(spec));
    json.writeObjectField(
        "Config", pools == null ? null : pools.stream().map(IpamPool::shown).toList());
    json.writeEndObject();
  }

  /** The allocated pools, or a node-local network's requested ones, to which nodes may add. */
  private static @Nullable List<IpamPool> shown(
      NetworkSpec spec, @Nullable NetworkAddresses cut, boolean local) {
    if (cut != null) {
      return cut.pools();
    }
    return local ? Objects.requireNonNullElse(spec.pools(), List.of()) : null;
  }

  /** Like Swarm, adds the option for serial address allocation if the client sent any options. */
  private static @Nullable Map<String, String> ipamOptions(NetworkSpec spec) {
    Map<String, String> own = spec.ipamOptions();
    if (own == null) {
      return null;
    }
    Map<String, String> options = new TreeMap<>(own);
    options.putIfAbsent("com.docker.network.ipam.serial", "true");
    return options;
  }

  private static @Nullable Map<String, String> own(NetworkSpec spec, boolean local) {
    Map<String, String> own = spec.options();
    return !local || own == null || own.isEmpty() ? null : own;
  }

  public static Map<String, String> options(NetworkSpec spec, NetworkAddresses cut) {
    Map<String, String> options = new TreeMap<>();
    Map<String, String> own = spec.options();
    if (own != null) {
      options.putAll(own);
    }
    options.put(
        NetworkSpec.VXLANS,
        cut.vxlans().stream().map(String::valueOf).collect(Collectors.joining(",")));
    return options;
  }
}
