package io.skep.api.volume;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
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
  private static final ApiVersion CLUSTER_VOLUMES = new ApiVersion(1, 42);

  public static boolean concerns(RequestTarget target) {
    List<String> path = target.segments();
    return !path.isEmpty() && path.getFirst().equals("volumes");
  }

  /** Whether {@link #decide} has marked the request as being about cluster volumes. */
  public static boolean isCluster(Headers headers) {
    return headers.value(HEADER).filter(CLUSTER::equals).isPresent();
  }

  static boolean isRecent(ApiVersion version) {
    return version.compareTo(CLUSTER_VOLUMES) >= 0;
  }

  /**
   * Stores the scope in a request header, overwriting any value sent by the client. Blocks.
   *
   * @param rights a client with rights to only one kind of volume is never routed to the other
   */
  public void decide(IncomingRequest request, Rights rights) throws IOException {
    request.setHeader(HEADER, isAboutCluster(request, rights) ? CLUSTER : "local");
  }

  private boolean isAboutCluster(IncomingRequest request, Rights rights) throws IOException {
    List<String> path = request.target().segments();
    boolean isRecent = isRecent(request.target().version().orElse(ApiVersion.MAXIMUM));
    return path.size() <= 2
        && switch (request.head().method()) {
          case "POST" ->
              isRecent && path.getLast().equals("create") && hasClusterSpec(request.body());
          case "PUT" -> path.size() == 2;
          // Only cluster volumes have a history, so a query about the past is for them.
          case "GET" ->
              AsOf.of(request.query(), request.head().headers()).isPresent()
                  || (isRecent && reaches(request, Verb.READ, rights));
          case "DELETE" -> isRecent && path.size() == 2 && reaches(request, Verb.DELETE, rights);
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

  private boolean reaches(IncomingRequest request, Verb verb, Rights rights) {
    ActiveSwarm swarm = lifecycle.manager().orElse(null);
    boolean mayCluster = rights.allowSome(new Action(verb, Kind.CLUSTER_VOLUME));
    boolean mayLocal = rights.allow(new Action(verb, Kind.VOLUME));
    // A client with neither right but read access learns which cluster right is missing.
    boolean isTold = !mayLocal && rights.allow(new Action(Verb.READ, Kind.CLUSTER_VOLUME));
    if (swarm == null || !(mayCluster || isTold)) {
      return false;
    }
    List<String> path = request.target().segments();
    if (mayCluster && (path.size() == 1 || !mayLocal)) {
      return true;
    }
    String asked = path.getLast();
    if (asked.isEmpty() || !engineLacks(asked)) {
      return false;
    }
    if (!VolumeLookup.knows(swarm.view().current(), asked)
        && !Gate.takesStale(request.head().headers())) {
      // The view may be stale, so catch up. Without a leader, the engine's 404 stands.
      Gate.upToDate(lifecycle).exceptionally(_ -> null).toCompletableFuture().join();
    }
    return VolumeLookup.knows(swarm.view().current(), asked);
  }

  /** True only on a 404, so that an engine failure never redirects to a cluster volume. */
  private boolean engineLacks(String name) {
    return engine
        .get(ApiVersion.MAXIMUM, "/volumes/" + UrlText.encode(name))
        .handle((answer, failure) -> failure == null && answer.head().status() == 404)
        .toCompletableFuture()
        .join();
  }
}
