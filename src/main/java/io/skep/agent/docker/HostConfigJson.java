package io.skep.agent.docker;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.Confinement;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.HostAddresses;
import io.skep.model.address.PublishLabels;
import io.skep.model.address.PublishScope;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ResourceLimits;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.StrictAddresses;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.DnsConfig;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.node.Resources;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds a container's {@code HostConfig}. Sets no restart policy, as Skep restarts tasks. */
final class HostConfigJson {
  /** The engine rejects smaller memory reservations, so they are omitted. */
  private static final long MIN_RESERVATION_BYTES = 6L << 20;

  private final ObjectNode json = EngineApi.JSON.createObjectNode();

  private HostConfigJson() {}

  static ObjectNode of(ContainerRequest request) {
    HostConfigJson hostConfig = new HostConfigJson();
    hostConfig.addSystemSettings(request.spec());
    hostConfig.addDnsSettings(request.spec());
    hostConfig.addLimits(request.resources());
    hostConfig.addPortBindings(request.hostPorts(), request.publishing());
    hostConfig.addLogConfig(request.logDriver());
    hostConfig.putStrings("SecurityOpt", SecurityOptions.of(request.spec().privileges()));
    CdiDevices.addDeviceRequest(request.genericResources(), hostConfig.json);
    hostConfig.addDevices(request.devices());
    return hostConfig.json;
  }

  /**
   * Mounts a secret or config. With SELinux it uses {@code Binds}, the only way to have the engine
   * relabel the file, unless the target has a colon, which {@code Binds} cannot express.
   */
  static void addFile(ObjectNode hostConfig, Mount file, Confinement confinement) {
    if (confinement.selinux() && !String.valueOf(file.target()).contains(":")) {
      hostConfig.withArrayProperty("Binds").add(file.source() + ":" + file.target() + ":ro,Z");
    } else {
      hostConfig.withArrayProperty("Mounts").add(EngineApi.JSON.<ObjectNode>valueToTree(file));
    }
  }

  /**
   * Drops name servers that are not IP addresses, which an earlier release may have stored. No
   * engine uses them, and newer engines reject the container.
   */
  static void dropInvalidNameServers(ObjectNode hostConfig) {
    if (hostConfig.get("Dns") instanceof ArrayNode servers) {
      servers.removeIf(server -> !StrictAddresses.isScopedAddress(server.asText()));
    }
  }

  /** Sets the soft memory limit, unless it is too small or exceeds the hard limit. */
  static void reserveMemory(ObjectNode hostConfig, long bytes) {
    long limit = hostConfig.path("Memory").asLong();
    if (bytes >= MIN_RESERVATION_BYTES && (limit == 0 || bytes <= limit)) {
      hostConfig.put("MemoryReservation", bytes);
    }
  }

  static String portKey(PortConfig port) {
    return port.targetPort() + "/" + Objects.requireNonNullElse(port.protocol(), "tcp");
  }

  private void addSystemSettings(ContainerSpec spec) {
    putStrings("GroupAdd", spec.groups());
    json.put("ReadonlyRootfs", spec.readOnly());
    Boolean init = spec.init();
    if (init != null) {
      json.put("Init", init);
    }
    putObjects("Mounts", spec.mounts());
    putStrings("CapAdd", spec.capabilityAdd());
    putStrings("CapDrop", spec.capabilityDrop());
    // Swarm sends an empty list if there are none, where the engine's default is null.
    json.putArray("Ulimits");
    putObjects("Ulimits", spec.ulimits());
    putMap("Sysctls", spec.sysctls());
    String isolation = spec.isolation();
    if (isolation != null && !isolation.isEmpty()) {
      json.put("Isolation", isolation);
    }
    if (spec.oomScoreAdj() != 0) {
      json.put("OomScoreAdj", spec.oomScoreAdj());
    }
  }

  private void addDevices(DeviceLabel devices) {
    for (DeviceLabel.Mapping each : devices.mappings()) {
      json.withArrayProperty("Devices")
          .addObject()
          .put("PathOnHost", each.host())
          .put("PathInContainer", each.container())
          .put("CgroupPermissions", each.permissions());
    }
    devices.cdiNames().forEach(name -> CdiDevices.addDeviceRequest(name, json));
  }

  private void addDnsSettings(ContainerSpec spec) {
    DnsConfig dns = spec.dnsConfig();
    if (dns != null) {
      putStrings("Dns", dns.nameservers());
      putStrings("DnsSearch", dns.search());
      putStrings("DnsOptions", dns.options());
    }
    List<String> hosts = spec.hosts();
    if (hosts != null) {
      ArrayNode extraHosts = json.putArray("ExtraHosts");
      hosts.forEach(line -> addHost(line.strip().split("\\s+"), extraHosts));
    }
  }

  /** Adds one {@code name:address} entry for each name in a hosts(5) line. */
  private static void addHost(String[] fields, ArrayNode extraHosts) {
    Arrays.stream(fields).skip(1).forEach(name -> extraHosts.add(name + ":" + fields[0]));
  }

  private void addLimits(@Nullable ResourceRequirements resources) {
    if (resources == null) {
      return;
    }
    ResourceLimits limits = resources.limits();
    long memory = limits == null ? 0 : limits.memoryBytes();
    if (limits != null) {
      putIfPositive("NanoCpus", limits.nanoCpus());
      putIfPositive("Memory", memory);
      putIfPositive("PidsLimit", limits.pids());
    }
    Resources reserved = resources.reservations();
    reserveMemory(json, reserved == null ? 0 : reserved.memoryBytes());
    Long swap = resources.swapBytes();
    if (swap != null && memory > 0) {
      json.put("MemorySwap", swap < 0 ? -1 : memory + swap);
    }
    Long swappiness = resources.memorySwappiness();
    if (swappiness != null) {
      json.put("MemorySwappiness", swappiness);
    }
  }

  private void putIfPositive(String key, long value) {
    if (value > 0) {
      json.put(key, value);
    }
  }

  /** Binds each port to the host addresses that the service's labels allow; "" means all. */
  private void addPortBindings(List<PortConfig> ports, PublishLabels publishing) {
    ObjectNode bindings = json.putObject("PortBindings");
    Map<PublishScope, List<String>> addresses = new HashMap<>();
    for (PortConfig port : ports) {
      long published = port.publishedPort();
      for (String ip : addresses.computeIfAbsent(publishing.scope(port), HostAddresses::bindings)) {
        ObjectNode binding = bindings.withArrayProperty(portKey(port)).addObject();
        binding.put("HostPort", published == 0 ? "" : Long.toString(published));
        if (!ip.isEmpty()) {
          binding.put("HostIp", ip);
        }
      }
    }
  }

  private void addLogConfig(@Nullable LogDriver driver) {
    String name = driver == null ? null : driver.name();
    if (driver != null && name != null && !name.isEmpty()) {
      ObjectNode config = json.putObject("LogConfig").put("Type", name).putObject("Config");
      Map<String, String> options = driver.options();
      if (options != null) {
        options.forEach(config::put);
      }
    }
  }

  private void putStrings(String key, @Nullable List<String> values) {
    if (values != null && !values.isEmpty()) {
      ArrayNode array = json.putArray(key);
      values.forEach(array::add);
    }
  }

  private void putObjects(String key, @Nullable List<?> values) {
    if (values != null && !values.isEmpty()) {
      ArrayNode array = json.putArray(key);
      values.forEach(value -> array.add(EngineApi.JSON.<ObjectNode>valueToTree(value)));
    }
  }

  private void putMap(String key, @Nullable Map<String, String> values) {
    if (values != null && !values.isEmpty()) {
      ObjectNode object = json.putObject(key);
      values.forEach(object::put);
    }
  }
}
