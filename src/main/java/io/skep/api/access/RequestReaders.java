package io.skep.api.access;

import static java.util.Map.entry;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.RequiredActions;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.access.RouteRule.Scope;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.IncomingRequest;
import io.skep.api.secret.ConfigKind;
import io.skep.api.secret.SecretKind;
import io.skep.entity.deployment.Operation;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The readers that the access table, {@code routes.txt}, refers to by name. A reader determines the
 * actions (permissions) that a request needs, by the rules in {@link RequiredActions}. It parses
 * the request with the same code as the handler, and replaces object names by the IDs that it has
 * authorized. A request may need a second user's approval, unless it is {@code HARMLESS}. {@code
 * describedAs} says what it would do. A rule's scope says on which objects rights are needed.
 */
final class RequestReaders {
  @FunctionalInterface
  interface Reader {
    RequestActions read(RequestContext context) throws IOException;
  }

  static final Map<String, Reader> BY_NAME =
      Map.ofEntries(
          entry("plain", RequestReaders::defaultActions),
          entry("create-service", ServiceRequests::create),
          entry("update-service", ServiceRequests::update),
          entry("roll-back", ServiceRequests::rollBack),
          entry("promote-service", PromotionRequests::service),
          entry("promote-stack", PromotionRequests::stack),
          entry("rebalance", RebalanceRequest::read),
          entry("run-command", ContainerAccessRequests::run),
          entry("exec-command", ContainerAccessRequests::exec),
          entry("update-node", ObjectRequests::updateNode),
          entry("move-data", ObjectRequests::moveVolumes),
          entry(
              "cancel-move",
              context -> defaultActions(context).withEffect(RequestActions.Effect.HARMLESS)),
          entry("start-empty", context -> dataRepair(context, "start with empty volumes")),
          entry(
              "return-data", context -> dataRepair(context, "return to an older copy of its data")),
          entry(
              "restore-data",
              context -> dataRepair(context, "turn to volumes that were restored from a backup")),
          entry(
              "accept-loss",
              context -> dataRepair(context, "go on without the data that it has lost")),
          entry(
              "prune-data",
              context ->
                  defaultActions(context)
                      .requiring(List.of(new Action(Verb.READ, Kind.SERVICE, null)))
                      .describedAs("remove old copies: " + context.request().body().utf8String())),
          entry("update-swarm", ObjectRequests::updateSwarm),
          entry("create-network", ObjectRequests::createNetwork),
          entry("remove-network", ObjectRequests::removeNetwork),
          entry(
              "create-secret", context -> ObjectRequests.createPayload(context, new SecretKind())),
          entry(
              "update-secret", context -> ObjectRequests.updatePayload(context, new SecretKind())),
          entry(
              "create-config", context -> ObjectRequests.createPayload(context, new ConfigKind())),
          entry(
              "update-config", context -> ObjectRequests.updatePayload(context, new ConfigKind())),
          entry("create-volume", VolumeRequests::create),
          entry("update-volume", VolumeRequests::update),
          entry("remove-volume", VolumeRequests::remove),
          entry("release-volume", VolumeRequests::release),
          entry("deploy", DeploymentRequests::deploy),
          entry("undo", DeploymentRequests::undo),
          entry("stop", context -> DeploymentRequests.operation(context, Operation.STOP)),
          entry("start", context -> DeploymentRequests.operation(context, Operation.START)),
          entry("restart", context -> DeploymentRequests.operation(context, Operation.RESTART)),
          entry("cancel", DeploymentRequests::cancel),
          entry("change-policy", PolicyRequests::anyChange),
          entry("define-role", context -> PolicyRequests.ofBody(context, PolicyRequests::role)),
          entry("grant", context -> PolicyRequests.ofBody(context, PolicyRequests::grant)),
          entry("protect", context -> PolicyRequests.ofBody(context, PolicyRequests::protection)),
          entry("revoke", PolicyRequests::revoke),
          entry("withdraw", PolicyRequests::withdraw));

  private RequestReaders() {}

  /** Throws {@link ApiException} if the request is malformed, or changes a missing object. */
  static RequestActions read(
      IncomingRequest request,
      RouteRule rule,
      ActiveSwarm swarm,
      @Nullable TaskContainer container,
      Rights rights)
      throws IOException {
    if (rule.scope() == Scope.OBJECT
        || rule.scope() == Scope.DEPLOYMENT
        || rule.kind() == Kind.ACCESS) {
      request.body(); // Receive the body before reading the swarm state, as a client can delay it.
    }
    SwarmView view = swarm.view().current();
    String nameOrId = rule.objectName(request.target());
    return rule.reader()
        .read(new RequestContext(request, rule, swarm, view, rights, container, nameOrId));
  }

  /** The reader for routes whose permissions depend only on the rule and the path, not the body. */
  static RequestActions defaultActions(RequestContext context) throws IOException {
    return switch (context.rule().scope()) {
      // Open to all (NAMED: all authenticated) clients, or checked and filtered elsewhere.
      case PUBLIC, NAMED, LOCAL, SOME, LIST, HISTORY, TASKS -> RequestActions.NONE;
      case ALL -> context.actionsOnAll().describedAs(context.request().target().rawQuery());
      case OBJECT ->
          context.rule().method().equals("GET")
              ? inspect(context)
              : context.actionsOn(context.resolveObject());
      case CONTAINER, EXEC -> ContainerAccessRequests.container(context);
      case DEPLOYMENT -> DeploymentRequests.readOutput(context);
      case APPROVAL -> PolicyRequests.approveOrReject(context);
    };
  }

  private static RequestActions inspect(RequestContext context) {
    try {
      return context.actionsOn(context.resolveObject());
    } catch (ApiException missing) {
      return context.actionsIfNotFound(missing);
    }
  }

  private static RequestActions dataRepair(RequestContext context, String description)
      throws IOException {
    return defaultActions(context)
        .describedAs((description + " " + context.request().body().utf8String()).strip());
  }
}
