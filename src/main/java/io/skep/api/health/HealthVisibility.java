package io.skep.api.health;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.http.ApiRequest;
import io.skep.diagnosis.health.ManagerProblems;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.VolumeProblems;
import io.skep.model.Principal;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Filters the details of a health check down to what the client has the right to read.
 *
 * @param view the swarm's state; empty unless this node is a manager
 */
public record HealthVisibility(
    Supplier<Optional<SwarmView>> view, Function<Principal, Rights> rights) {
  /** The components whose messages may name any service; "duties" are the leader's loops. */
  private static final Set<String> COMPONENTS_NAMING_SERVICES = Set.of("duties", "limits");

  SortedMap<String, HealthVerdict> unhealthyServices(ApiRequest request) {
    return view.get()
        .map(
            current ->
                Verdicts.unhealthyServices(
                    current, rights.apply(request.principal()), request.receivedAt()))
        .orElseGet(TreeMap::new);
  }

  /** Returns problems of readable volumes; only warnings, since this node is not at fault. */
  List<String> volumeWarnings(ApiRequest request) {
    Rights clientRights = rights.apply(request.principal());
    return view.get()
        .map(
            current ->
                VolumeProblems.of(
                    current,
                    volume ->
                        clientRights.allows(
                            new Action(Verb.READ, Kind.CLUSTER_VOLUME, volume.spec().labels()))))
        .orElse(List.of());
  }

  /**
   * Returns a warning if the quorum is at risk and the client may read nodes. Without a leader,
   * reachability is unknown, so the warning lists all managers.
   */
  Optional<String> quorumWarning(ApiRequest request, boolean hasLeader) {
    return view.get()
        .filter(_ -> rights.apply(request.principal()).allows(new Action(Verb.READ, Kind.NODE)))
        .flatMap(
            current ->
                hasLeader
                    ? ManagerProblems.ofQuorum(current)
                    : ManagerProblems.ofMissingLeader(current));
  }

  boolean canReadAllServices(ApiRequest request) {
    return rights.apply(request.principal()).allows(new Action(Verb.READ, Kind.SERVICE));
  }

  boolean canReadContainers(ApiRequest request) {
    return rights.apply(request.principal()).allows(new Action(Verb.READ, Kind.CONTAINER));
  }

  /** Returns a component's message, or a generic one if it may name a hidden service. */
  String redact(ApiRequest request, String component, String message) {
    return !COMPONENTS_NAMING_SERVICES.contains(component)
            || message.equals(Health.OK)
            || canReadAllServices(request)
        ? message
        : "Something is wrong; the details need read:service for all services.";
  }

  /** Returns the nodes that are failing or degraded, if the client may read nodes. */
  List<Map.Entry<String, HealthVerdict>> unhealthyNodes(ApiRequest request) {
    return view.get()
        .map(current -> Verdicts.unhealthyNodes(current, rights.apply(request.principal())))
        .orElse(List.of());
  }
}
