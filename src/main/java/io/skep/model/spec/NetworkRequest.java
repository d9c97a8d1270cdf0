package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The body of {@code POST /networks/create}. A listed network has the same fields. */
@DockerJson
public record NetworkRequest(
    @Nullable String name,
    @Nullable String driver,
    @Nullable String scope,
    @JsonProperty("IPAM") @Nullable Ipam ipam,
    boolean internal,
    boolean attachable,
    boolean ingress,
    @JsonProperty("EnableIPv6") boolean enableIpv6,
    @Nullable Map<String, String> options,
    @Nullable Map<String, String> labels,
    boolean checkDuplicate,
    boolean configOnly,
    @Nullable ConfigFrom configFrom) {
  /** The network on each node that provides the node-specific settings. */
  @DockerJson
  public record ConfigFrom(@Nullable String network) {}

  @DockerJson
  public record Ipam(
      @Nullable String driver,
      @Nullable Map<String, String> options,
      @Nullable List<IpamPool> config) {}

  public static NetworkRequest of(NetworkSpec spec) {
    boolean hasIpam =
        spec.ipamDriver() != null || spec.ipamOptions() != null || spec.pools() != null;
    return new NetworkRequest(
        spec.name(),
        spec.driver(),
        "swarm",
        hasIpam ? new Ipam(spec.ipamDriver(), spec.ipamOptions(), spec.pools()) : null,
        spec.internal(),
        spec.attachable(),
        spec.ingress(),
        spec.ipv6(),
        spec.options(),
        spec.labels(),
        false,
        false,
        spec.configFrom() == null ? null : new ConfigFrom(spec.configFrom()));
  }

  /** Whether the network has swarm scope. Configuration-only networks are always node-local. */
  public boolean hasSwarmScope() {
    return !configOnly && ("overlay".equals(driver) || "swarm".equals(scope) || ingress);
  }

  public boolean asksForLocalOverlay() {
    return "overlay".equals(driver) && "local".equals(scope);
  }

  public NetworkSpec spec() {
    String driverName = driver == null || driver.isEmpty() ? "overlay" : driver;
    String ipamDriver = ipam == null ? null : ipam.driver();
    String ipamDriverName = ipamDriver == null ? "" : ipamDriver;
    return new NetworkSpec(
        name,
        labels,
        driverName,
        options,
        internal,
        attachable,
        ingress,
        enableIpv6,
        ipam == null || !ipamDriverName.isEmpty() ? ipamDriver : "default",
        ipam == null || ipam.options() == null || ipam.options().isEmpty() ? null : ipam.options(),
        ipam == null ? null : ipam.config(),
        false,
        configFrom == null || Objects.requireNonNullElse(configFrom.network(), "").isEmpty()
            ? null
            : configFrom.network());
  }
}
