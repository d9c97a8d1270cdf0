package io.skep.state;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.deployment.DeploymentDecider;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.model.DeploymentId;
import io.skep.model.Meta;
import io.skep.model.ServiceId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The stack deployments that are in progress, and the most recent ones that have ended. Part of the
 * swarm's state ({@link SwarmView}).
 *
 * @param underWay the changes that each deployment in progress has made to services. They are
 *     derived from the cause stored in each service event, so a failover cannot separate a change
 *     from its record.
 */
public record Deployments(
    PMap<DeploymentId, Versioned<Deployment>> all,
    PMap<DeploymentId, PMap<String, Applied>> underWay) {
  static final Deployments NONE = new Deployments(HashTreePMap.empty(), HashTreePMap.empty());

  private static final int MAX_ENDED_PER_STACK = 20;
  private static final int MAX_ENDED = 1_000;

  /**
   * A change that a deployment has made to a service, with the resulting revision (0 for a
   * removal). {@code rolledBack} is why someone else has since rolled the service back, or null. It
   * is stored here because the next scaling would clear it from the service's own status.
   */
  public record Applied(long revision, Instant time, @Nullable String rolledBack) {}

  public Optional<Deployment> get(DeploymentId id) {
    return Optional.ofNullable(all.get(id)).map(Versioned::value);
  }

  public Optional<DeploymentId> inProgress(String stack) {
    return underWay.keySet().stream()
        .filter(id -> get(id).orElseThrow().spec().stack().equals(stack))
        .findFirst();
  }

  /** Returns the IDs of the matching deployments, newest first. */
  public List<DeploymentId> newestFirst(Predicate<Deployment> filter) {
    return all.entrySet().stream()
        .filter(each -> filter.test(each.getValue().value()))
        .sorted(Comparator.comparingLong(each -> -each.getValue().index()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the change that a deployment in progress, or its rollback, has made to a service. */
  public Optional<Applied> applied(DeploymentCause cause, ServiceId service) {
    return Optional.ofNullable(underWay.get(cause.id()))
        .map(changes -> changes.get(key(cause, service)));
  }

  public boolean hasFailureOf(ServiceId service) {
    return all.values().stream()
        .flatMap(each -> Stream.ofNullable(each.value().failure()))
        .anyMatch(failure -> service.equals(failure.service()));
  }

  /** The key in {@link #underWay}: "+ID" for a deployment's change, "-ID" for its rollback's. */
  private static String key(DeploymentCause cause, ServiceId service) {
    return (cause.rollback() ? "-" : "+") + service;
  }

  Deployments with(LoggedEvent logged, DeploymentEvent event) {
    DeploymentId id = new DeploymentId(logged.id());
    Versioned<Deployment> before = all.get(id);
    Deployment after =
        new DeploymentDecider(id.value())
            .apply(get(id).orElse(null), event, logged.recorded().meta());
    if (before == null) {
      return new Deployments(
          all.plus(id, Versioned.created(after, logged.index())),
          underWay.plus(id, HashTreePMap.empty()));
    }
    // The last argument says whether the event changes the desired state.
    var next = all.plus(id, before.with(after, logged.index(), event instanceof DeploymentFailed));
    return after.state().hasEnded()
        ? new Deployments(next, underWay.minus(id))
            .trimEnded(MAX_ENDED_PER_STACK, each -> shareHistoryLimit(each.spec(), after.spec()))
            .trimEnded(MAX_ENDED, _ -> true)
        : new Deployments(next, underWay);
  }

  /**
   * Stops, starts and restarts ({@code operation}) count against a history limit of their own, so
   * that they cannot evict the deployment that defines the stack's start order.
   */
  private static boolean shareHistoryLimit(DeploymentSpec one, DeploymentSpec other) {
    return one.stack().equals(other.stack())
        && (one.operation() == null) == (other.operation() == null);
  }

  private Deployments trimEnded(int maxCount, Predicate<Deployment> filter) {
    return without(
        newestFirst(filter.and(each -> each.state().hasEnded())).stream().skip(maxCount).toList());
  }

  Deployments without(List<DeploymentId> ids) {
    return new Deployments(all.minusAll(ids), underWay.minusAll(ids));
  }

  /** Drops the ended deployments last changed up to this log index, as their events are pruned. */
  Deployments withoutEndedUpTo(long prunedIndex) {
    return without(
        all.entrySet().stream()
            .filter(
                each ->
                    each.getValue().index() <= prunedIndex && !underWay.containsKey(each.getKey()))
            .map(Map.Entry::getKey)
            .toList());
  }

  /** Records a service event, already applied to the view, if it affects a deployment. */
  static SwarmView afterServiceEvent(SwarmView view, LoggedEvent logged) {
    Deployments deployments = view.shared().deployments();
    Meta meta = logged.recorded().meta();
    DeploymentCause cause = DeploymentCause.of(meta.cause()).orElse(null);
    PMap<String, Applied> changes = cause == null ? null : deployments.underWay.get(cause.id());
    ServiceId service = new ServiceId(logged.id());
    if (cause == null || changes == null) {
      return logged.recorded().event() instanceof ServiceRolledBack rollback
          ? deployments
              .withRollback(service, String.valueOf(rollback.status().message()))
              .putInView(view, logged)
          : view;
    }
    Applied applied =
        new Applied(
            view.service(service).map(each -> each.value().revision()).orElse(0L),
            meta.time(),
            null);
    return new Deployments(
            deployments.all,
            deployments.underWay.plus(cause.id(), changes.plus(key(cause, service), applied)))
        .putInView(view, logged);
  }

  private Deployments withRollback(ServiceId service, String reason) {
    var next = underWay;
    for (var each : underWay.entrySet()) {
      String key = key(new DeploymentCause(each.getKey(), false), service);
      Applied previous = each.getValue().get(key);
      if (previous != null) {
        next =
            next.plus(
                each.getKey(),
                each.getValue()
                    .plus(key, new Applied(previous.revision(), previous.time(), reason)));
      }
    }
    return new Deployments(all, next);
  }

  SwarmView putInView(SwarmView view, LoggedEvent logged) {
    return view.withShared(logged.index(), view.shared().withDeployments(this));
  }
}
