package io.skep.api.volume;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.AsOf;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.message.Headers;
import io.skep.api.proxy.EngineProxy;
import io.skep.model.UrlText;
import java.io.IOException;
import java.util.List;
import org.apache.pekko.util.ByteString;

/**
 * Decides once whether a {@code /volumes} request is about local volumes or cluster volumes, so
 * that authorization, audit record and handler agree. A local volume takes precedence over a
 * cluster volume of the same name. Workers and clients before API 1.42 see only local volumes.
 */
public record VolumeScope(EngineProxy engine, SwarmLifecycle lifecycle) {
  private static final String HEADER = "X-Skep-Volume-Scope";
  private static final String CLUSTER = "cluster";
  private static final ApiVersion MIN_CLUSTER_VERSION = new ApiVersion(1, 42);

  public static boolean isVolumePath(RequestTarget target) {
    List<String> path = target.segments();
    return !path.isEmpty() && path.getFirst().equals("volumes");
  }

  /** Whether {@link #decide} has marked the request as being about cluster volumes. */
  public static boolean isCluster(Headers headers) {
    return headers.value(HEADER).filter(CLUSTER::equals).isPresent();
  }

  static boolean supportsClusterVolumes(ApiVersion version) {
    return version.compareTo(MIN_CLUSTER_VERSION) >= 0;
  }

  /**
   * Stores the scope in a request header, overwriting any value sent by the client. Blocks. A
   * client with rights to only one kind of volume is never routed to the other.
   */
  public void decide(IncomingRequest request, Rights rights) throws IOException {
    request.setHeader(HEADER, isAboutCluster(request, rights) ? CLUSTER : "local");
  }

  private boolean isAboutCluster(IncomingRequest request, Rights rights) throws IOException {
    List<String> path = request.target().segments();
    boolean supportsCluster =
        supportsClusterVolumes(request.target().version().orElse(ApiVersion.MAXIMUM));
    return path.size() <= 2
        && switch (request.head().method()) {
          case "POST" ->
              supportsCluster && path.getLast().equals("create") && hasClusterSpec(request.body());
          case "PUT" -> path.size() == 2;
          // Only cluster volumes have a history, so a query about the past is for them.
          case "GET" ->
              AsOf.of(request.query(), request.head().headers()).isPresent()
                  || (supportsCluster && targetsClusterVolume(request, Verb.READ, rights));
          case "DELETE" ->
              supportsCluster
                  && path.size() == 2
                  && targetsClusterVolume(request, Verb.DELETE, rights);
          default -> false;
        };
  }

  /** Ignores the field's case, as Go does. Invalid JSON is left for the engine to reject. */
  private static boolean hasClusterSpec(ByteString body) {
    try {
      return Json.tree(body)
          .propertyStream()
          .anyMatch(
              it -> it.getKey().equalsIgnoreCase("ClusterVolumeSpec") && !it.getValue().isNull());
    } catch (IOException e) {
      return false;
    }
  }

  private boolean targetsClusterVolume(IncomingRequest request, Verb verb, Rights rights) {
    ActiveSwarm swarm = lifecycle.activeSwarm().orElse(null);
    boolean clusterAllowed = rights.allowsOnSome(new Action(verb, Kind.CLUSTER_VOLUME));
    boolean localAllowed = rights.allows(new Action(verb, Kind.VOLUME));
    // A client that may only read cluster volumes is routed to them, so the denial names that kind.
    boolean explainsDenial =
        !localAllowed && rights.allows(new Action(Verb.READ, Kind.CLUSTER_VOLUME));
    if (swarm == null || !(clusterAllowed || explainsDenial)) {
      return false;
    }
    List<String> path = request.target().segments();
    if (clusterAllowed && (path.size() == 1 || !localAllowed)) {
      return true;
    }
    String name = path.getLast();
    if (name.isEmpty() || !isAbsentFromEngine(name)) {
      return false;
    }
    if (!VolumeLookup.exists(swarm.view().current(), name)
        && !ManagerGate.acceptsStale(request.head().headers())) {
      // This manager's state may be stale, so catch up. Without a leader, the 404 stands.
      ManagerGate.upToDate(lifecycle).exceptionally(_ -> null).toCompletableFuture().join();
    }
    return VolumeLookup.exists(swarm.view().current(), name);
  }

  /** True only on a 404, so that an engine failure never redirects to a cluster volume. */
  private boolean isAbsentFromEngine(String name) {
    return engine
        .get(ApiVersion.MAXIMUM, "/volumes/" + UrlText.encode(name))
        .handle((response, failure) -> failure == null && response.head().status() == 404)
        .toCompletableFuture()
        .join();
  }
}
