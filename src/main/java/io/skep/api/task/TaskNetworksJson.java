package io.skep.api.task;

import com.fasterxml.jackson.core.JsonGenerator;
import io.skep.api.json.MetaJson;
import io.skep.api.network.NetworkJson;
import io.skep.entity.network.Network;
import io.skep.entity.task.Task;
import io.skep.model.NetworkId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.Endpoints;
import io.skep.state.NetworkAddresses;
import io.skep.state.SharedObjects;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes the networks of a task as Swarm's {@code NetworksAttachments}. */
final class TaskNetworksJson {
  private TaskNetworksJson() {}

  static void write(JsonGenerator json, SwarmView view, Task task, ServiceSpec service)
      throws IOException {
    SharedObjects shared = view.shared(); // the swarm's networks and allocated addresses
    List<NetworkId> ids = Endpoints.taskNetworks(task.spec(), service, shared);
    if (ids.isEmpty()) {
      return;
    }
    json.writeArrayFieldStart("NetworksAttachments");
    for (NetworkId id : ids) {
      Versioned<Network> network = shared.networks().get(id);
      if (network != null) {
        json.writeStartObject();
        json.writeObjectFieldStart("Network");
        writeNetwork(json, id, network, shared.addresses().of(id).orElse(null));
        json.writeEndObject();
        writeAddresses(json, id, task);
        json.writeEndObject();
      }
    }
    json.writeEndArray();
  }

  private static void writeAddresses(JsonGenerator json, NetworkId id, Task task)
      throws IOException {
    List<AllocatedAddress> all = task.addresses();
    if (all != null) {
      List<String> onNetwork =
          all.stream()
              .filter(each -> each.network().equals(id))
              .flatMap(each -> Optional.ofNullable(each.address()).stream())
              .toList();
      json.writeObjectField("Addresses", onNetwork);
    }
  }

  private static void writeNetwork(
      JsonGenerator json,
      NetworkId id,
      Versioned<Network> entry,
      @Nullable NetworkAddresses allocated)
      throws IOException {
    Network network = entry.value();
    NetworkSpec spec = network.spec();
    MetaJson.write(json, id.value(), entry.index(), network.createdAt(), network.createdAt());
    json.writeObjectFieldStart("Spec");
    writeSpec(json, spec);
    json.writeEndObject();
    json.writeObjectFieldStart("DriverState");
    if (allocated != null || !spec.usesOverlayDriver()) {
      json.writeStringField("Name", String.valueOf(spec.driver()));
    }
    if (allocated != null) {
      json.writeObjectField("Options", NetworkJson.options(spec, allocated));
    }
    json.writeEndObject();
    if (allocated != null) {
      writeAllocatedPools(json, spec, allocated);
    } else if (!spec.usesOverlayDriver()) {
      json.writeObjectFieldStart("IPAMOptions");
      json.writeObjectFieldStart("Driver");
      json.writeEndObject();
      json.writeEndObject();
    }
  }

  private static void writeSpec(JsonGenerator json, NetworkSpec spec) throws IOException {
    json.writeStringField("Name", String.valueOf(spec.name()));
    json.writeObjectField("Labels", spec.labels());
    json.writeObjectFieldStart("DriverConfiguration");
    if (!spec.ingress()) {
      json.writeStringField("Name", String.valueOf(spec.driver()));
      if (spec.options() != null) {
        json.writeObjectField("Options", spec.options());
      }
    }
    json.writeEndObject();
    writeIfTrue(json, "IPv6Enabled", spec.ipv6());
    writeIfTrue(json, "Internal", spec.internal());
    writeIfTrue(json, "Attachable", spec.attachable());
    writeIfTrue(json, "Ingress", spec.ingress());
    if (spec.ingress() || spec.ipamDriver() != null) {
      writeRequestedPools(json, spec);
    }
    if (spec.configFrom() != null) {
      json.writeObjectFieldStart("ConfigFrom");
      json.writeStringField("Network", spec.configFrom());
      json.writeEndObject();
    }
    json.writeStringField("Scope", "swarm");
  }

  private static void writeRequestedPools(JsonGenerator json, NetworkSpec spec) throws IOException {
    json.writeObjectFieldStart("IPAMOptions");
    json.writeObjectFieldStart("Driver");
    if (!spec.ingress()) {
      json.writeStringField("Name", spec.ipamDriver());
      if (spec.ipamOptions() != null) {
        json.writeObjectField("Options", spec.ipamOptions());
      }
    }
    json.writeEndObject();
    List<IpamPool> pools = spec.pools();
    if (pools != null && !pools.isEmpty()) {
      json.writeArrayFieldStart("Configs");
      for (IpamPool pool : pools.stream().map(IpamPool::normalized).toList()) {
        json.writeStartObject();
        writeIfNotEmpty(json, "Subnet", pool.subnet());
        writeIfNotEmpty(json, "Range", pool.range());
        writeIfNotEmpty(json, "Gateway", pool.gateway());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    json.writeEndObject();
  }

  private static void writeIfNotEmpty(JsonGenerator json, String name, @Nullable String text)
      throws IOException {
    if (text != null && !text.isEmpty()) {
      json.writeStringField(name, text);
    }
  }

  private static void writeIfTrue(JsonGenerator json, String name, boolean set) throws IOException {
    if (set) {
      json.writeBooleanField(name, true);
    }
  }

  private static void writeAllocatedPools(
      JsonGenerator json, NetworkSpec spec, NetworkAddresses allocated) throws IOException {
    json.writeObjectFieldStart("IPAMOptions");
    json.writeObjectFieldStart("Driver");
    json.writeStringField("Name", spec.ipamDriver() == null ? "default" : spec.ipamDriver());
    json.writeEndObject();
    json.writeArrayFieldStart("Configs");
    for (IpamPool pool : allocated.pools()) {
      json.writeObject(pool.normalized());
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
