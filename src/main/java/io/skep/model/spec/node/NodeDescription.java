package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Release;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.NetworkMtu;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The description of a node, as reported by its agent. {@code release} is that of its Skep daemon,
 * and {@code routes} are the subnets that its host and Docker engine use; both may be missing.
 *
 * @param dataPathAddress the IP address for container traffic; null if it is the node's address
 * @param tunnelKey its public WireGuard key, in base64; null if it cannot join encrypted networks
 * @param dataPathMtu the MTU of the interface for container traffic; null unless below the default
 */
@DockerJson
public record NodeDescription(
    @Nullable String hostname,
    @Nullable Platform platform,
    @Nullable Resources resources,
    @Nullable EngineDescription engine,
    @JsonProperty("TLSInfo") @Nullable TlsInfo tlsInfo,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String dataPathAddress,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String tunnelKey,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Release release,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<HostRoute> routes,
    @JsonProperty("CSIInfo") List<CsiInfo> csiInfo,
    @JsonProperty("DataPathMTU") @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Integer dataPathMtu) {
  /**
   * An engine label on nodes that cannot join overlay networks; its value is the reason. Tasks on
   * such a node get no connections from other nodes.
   */
  public static final String NETWORKS_MISSING_LABEL = "io.skep.networks-missing";

  public NodeDescription {
    routes = routes == null ? List.of() : List.copyOf(routes);
    csiInfo = csiInfo == null ? List.of() : List.copyOf(csiInfo);
  }

  /** Returns what the named CSI driver reports about the node; empty if it is not installed. */
  public Optional<CsiInfo> driver(String name) {
    return csiInfo.stream().filter(each -> CsiInfo.sameDriver(each.pluginName(), name)).findFirst();
  }

  /** Returns the node's data path MTU, clamped between the minimum and the default for networks. */
  public static int mtu(@Nullable NodeDescription description) {
    Integer reported = description == null ? null : description.dataPathMtu;
    return reported == null
        ? NetworkMtu.DEFAULT_MTU
        : Math.clamp(reported, NetworkMtu.MIN_MTU, NetworkMtu.DEFAULT_MTU);
  }

  /** Returns why the node cannot join overlay networks; empty if it can. */
  public Optional<String> networksMissingReason() {
    Map<String, String> labels = engine == null ? null : engine.labels();
    return labels == null
        ? Optional.empty()
        : Optional.ofNullable(labels.get(NETWORKS_MISSING_LABEL));
  }

  public NodeDescription(
      @Nullable String hostname,
      @Nullable Platform platform,
      @Nullable Resources resources,
      @Nullable EngineDescription engine,
      @Nullable TlsInfo tlsInfo,
      @Nullable String dataPathAddress,
      @Nullable String tunnelKey,
      @Nullable Release release) {
    this(
        hostname,
        platform,
        resources,
        engine,
        tlsInfo,
        dataPathAddress,
        tunnelKey,
        release,
        List.of(),
        List.of(),
        null);
  }

  public NodeDescription(
      @Nullable String hostname,
      @Nullable Platform platform,
      @Nullable Resources resources,
      @Nullable EngineDescription engine,
      @Nullable TlsInfo tlsInfo) {
    this(hostname, platform, resources, engine, tlsInfo, null, null, null);
  }

  public NodeDescription withRelease(@Nullable Release other) {
    return new NodeDescription(
        hostname,
        platform,
        resources,
        engine,
        tlsInfo,
        dataPathAddress,
        tunnelKey,
        other,
        routes,
        csiInfo,
        dataPathMtu);
  }

  public NodeDescription withRoutes(List<HostRoute> others) {
    return new NodeDescription(
        hostname,
        platform,
        resources,
        engine,
        tlsInfo,
        dataPathAddress,
        tunnelKey,
        release,
        others,
        csiInfo,
        dataPathMtu);
  }

  public NodeDescription withDrivers(List<CsiInfo> others) {
    return new NodeDescription(
        hostname,
        platform,
        resources,
        engine,
        tlsInfo,
        dataPathAddress,
        tunnelKey,
        release,
        routes,
        others,
        dataPathMtu);
  }

  public boolean differsOnlyInRoutes(@Nullable NodeDescription earlier) {
    return earlier != null && !routes.equals(earlier.routes) && equals(earlier.withRoutes(routes));
  }
}
