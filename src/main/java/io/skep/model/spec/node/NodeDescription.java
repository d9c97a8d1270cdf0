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
 * The description of a node, as reported by its agent.
 *
 * @param dataPathAddress the IP address for the traffic of containers; null if it is the node's
 *     address
 * @param tunnelKey the node's public key for WireGuard, in base64; null if it cannot take part in
 *     encrypted networks
 * @param release that of the node's daemon; null if it does not tell
 * @param routes the subnets that its host and its engine use; none if it does not tell
 * @param csiInfo its drivers of cluster volumes
 * @param dataPathMtu that of its device for the traffic of containers; null unless it is smaller
 *     than usual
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
   * A label of the engine on nodes that are not connected to the others: the reason. Their tasks
   * get no connections from other nodes.
   */
  public static final String APART = "io.skep.networks-missing";

  /** Copies the lists, and takes absent ones as empty. */
  public NodeDescription {
    routes = routes == null ? List.of() : List.copyOf(routes);
    csiInfo = csiInfo == null ? List.of() : List.copyOf(csiInfo);
  }

  /** Returns what this driver of cluster volumes says of the node; empty if the node lacks it. */
  public Optional<CsiInfo> driver(String name) {
    return csiInfo.stream().filter(each -> CsiInfo.sameDriver(each.pluginName(), name)).findFirst();
  }

  /** The MTU that a node can carry, within what networks work with. */
  public static int mtu(@Nullable NodeDescription description) {
    Integer told = description == null ? null : description.dataPathMtu;
    return told == null ? NetworkMtu.USUAL : Math.clamp(told, NetworkMtu.LEAST, NetworkMtu.USUAL);
  }

  /** What the node lacks to be connected to the others; empty if it lacks nothing. */
  public Optional<String> apart() {
    Map<String, String> labels = engine == null ? null : engine.labels();
    return labels == null ? Optional.empty() : Optional.ofNullable(labels.get(APART));
  }

  /** The description of a node that tells no routes. */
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

  /** The description of a node with one address. */
  public NodeDescription(
      @Nullable String hostname,
      @Nullable Platform platform,
      @Nullable Resources resources,
      @Nullable EngineDescription engine,
      @Nullable TlsInfo tlsInfo) {
    this(hostname, platform, resources, engine, tlsInfo, null, null, null);
  }

  /** The same description with another release. */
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

  /** The same description with other routes. */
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

  /** The same description with other drivers of cluster volumes. */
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

  /** Whether an earlier description differs from this one in its routes, and in nothing else. */
  public boolean onlyReroutes(@Nullable NodeDescription earlier) {
    return earlier != null && !routes.equals(earlier.routes) && equals(earlier.withRoutes(routes));
  }
}
