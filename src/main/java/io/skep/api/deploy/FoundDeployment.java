package io.skep.api.deploy;

import io.skep.access.HistoryVisibility;
import io.skep.api.gate.HistoryErrors;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentDecider;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.StackChanges;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.state.Deployments;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A stack deployment that was looked up for a client, among those that the client may see. */
public record FoundDeployment(DeploymentId id, Deployment value) {
  private static final int MIN_ID_PREFIX_LENGTH = 4;

  /** Finds a deployment by ID, or a stack's newest; throws 404 if none. May read from disk. */
  public static FoundDeployment named(
      SwarmHistory history, SwarmView view, HistoryVisibility visibility, String nameOrId) {
    Deployments all = view.shared().deployments();
    Supplier<Optional<FoundDeployment>> newestOfStack =
        () ->
            all
                .newestFirst(
                    each ->
                        each.spec().stack().equals(nameOrId)
                            && visibility.canSee(each.accessScope()))
                .stream()
                .findFirst()
                .map(id -> new FoundDeployment(id, all.get(id).orElseThrow()));
    // A full deployment ID takes precedence over a stack of that name.
    boolean isFullId =
        !nameOrId.isEmpty()
            && (all.get(new DeploymentId(nameOrId)).isPresent()
                || replayFromLog(history, view, nameOrId).isPresent());
    return (isFullId ? Optional.<FoundDeployment>empty() : newestOfStack.get())
        .or(() -> withId(history, view, visibility, nameOrId))
        .orElseThrow(
            () ->
                new ApiException(
                    404,
                    "deployment %s not found (expected: an ID or a stack that 'skep deployment ls' lists)"
                        .formatted(nameOrId)));
  }

  /** Finds a deployment by ID. A prefix works only for recent ones, which are still in memory. */
  public static Optional<FoundDeployment> withId(
      SwarmHistory history, SwarmView view, HistoryVisibility visibility, String idOrPrefix) {
    Deployments all = view.shared().deployments();
    List<DeploymentId> ids =
        all.newestFirst(each -> visibility.canSee(each.accessScope())).stream()
            .filter(
                id ->
                    idOrPrefix.length() >= MIN_ID_PREFIX_LENGTH
                        && id.value().startsWith(idOrPrefix))
            .toList();
    if (ids.size() > 1) {
      throw new ApiException(400, "deployment %s is ambiguous: %s".formatted(idOrPrefix, ids));
    }
    return ids.stream()
        .findFirst()
        .map(id -> new FoundDeployment(id, all.get(id).orElseThrow()))
        .or(
            () ->
                replayFromLog(history, view, idOrPrefix)
                    .filter(found -> visibility.canSee(found.value.accessScope())));
  }

  /** Rebuilds an ended deployment from its events, because the view keeps only recent ones. */
  private static Optional<FoundDeployment> replayFromLog(
      SwarmHistory history, SwarmView view, String id) {
    if (!id.matches("[0-9a-z]{25}")) {
      return Optional.empty();
    }
    Deployment state = null;
    for (LoggedEvent logged : history.of(EntityKind.DEPLOYMENT.persistenceId(id)).toList()) {
      if (logged.index() <= view.index()
          && logged.recorded().event() instanceof DeploymentEvent event
          && (state != null || event instanceof DeploymentStarted)) {
        state = new DeploymentDecider(id).apply(state, event, logged.recorded().meta());
      }
    }
    return Optional.ofNullable(state)
        .filter(found -> found.state().hasEnded())
        .map(found -> new FoundDeployment(new DeploymentId(id), found));
  }

  StackChanges changes(SwarmHistory history, SwarmView view) {
    if (history
            .of(EntityKind.DEPLOYMENT.persistenceId(id.value()))
            .findFirst()
            .map(first -> first.recorded().event())
            .orElse(null)
        instanceof DeploymentStarted started) {
      return started.changes();
    }
    throw HistoryErrors.notFound(view, "deployment " + id + " not found");
  }
}
