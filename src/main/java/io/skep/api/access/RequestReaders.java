package io.skep.api.access;

import static java.util.Map.entry;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Needs;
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
 * actions (permissions) that a request needs, by the rules in {@link Needs}. It parses the request
 * with the same code as the handler, and replaces object names by the IDs that it has authorized.
 */
final class RequestReaders {
  @FunctionalInterface
  interface Reader {
    RequestActions read(RequestContext context) throws IOException;
  }

  static final Map<String, Reader> BY_NAME =
      Map.ofEntries(
          entry("plain", RequestReaders::plain),
          entry("create-service", ServiceRequests::create),
          entry("update-service", ServiceRequests::update),
          entry("roll-back", ServiceRequests::rollBack),
          entry("promote-service", PromotionRequests::service),
          entry("promote-stack", PromotionRequests::stack),
          entry("rebalance", RebalanceRequest::read),
          entry("run-command", EntryRequests::run),
          entry("exec-command", EntryRequests::exec),
          entry("update-node", ObjectRequests::updateNode),
          entry("move-data", ObjectRequests::moveData),
          entry("cancel-move", it -> plain(it).with(RequestActions.Effect.HARMLESS)),
          entry("start-empty", it -> repair(it, "start with empty volumes")),
          entry("return-data", it -> repair(it, "return to an older copy of its data")),
          entry(
              "restore-data", it -> repair(it, "turn to volumes that were restored from a backup")),
          entry("accept-loss", it -> repair(it, "go on without the data that it has lost")),
          entry(
              "prune-data",
              it ->
                  plain(it)
                      .needing(List.of(new Action(Verb.READ, Kind.SERVICE, null)))
                      .describedAs("remove old copies: " + it.request().body().utf8String())),
          entry("update-swarm", ObjectRequests::updateSwarm),
          entry("create-network", ObjectRequests::createNetwork),
          entry("remove-network", ObjectRequests::removeNetwork),
          entry("create-secret", it -> ObjectRequests.createPayload(it, new SecretKind())),
          entry("update-secret", it -> ObjectRequests.updatePayload(it, new SecretKind())),
          entry("create-config", it -> ObjectRequests.createPayload(it, new ConfigKind())),
          entry("update-config", it -> ObjectRequests.updatePayload(it, new ConfigKind())),
          entry("create-volume", VolumeRequests::create),
          entry("update-volume", VolumeRequests::update),
          entry("remove-volume", VolumeRequests::remove),
          entry("release-volume", VolumeRequests::release),
          entry("deploy", DeploymentRequests::deploy),
          entry("undo", DeploymentRequests::undo),
          entry("stop", it -> DeploymentRequests.operation(it, Operation.STOP)),
          entry("start", it -> DeploymentRequests.operation(it, Operation.START)),
          entry("restart", it -> DeploymentRequests.operation(it, Operation.RESTART)),
          entry("cancel", DeploymentRequests::cancel),
          entry("change-policy", PolicyRequests::any),
          entry("define-role", it -> PolicyRequests.ofBody(it, PolicyRequests::role)),
          entry("grant", it -> PolicyRequests.ofBody(it, PolicyRequests::grant)),
          entry("protect", it -> PolicyRequests.ofBody(it, PolicyRequests::protection)),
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
      request.body(); // Before taking the view, because a client can delay its body.
    }
    SwarmView view = swarm.view().current();
    String asked = rule.asked(request.target());
    return rule.reader()
        .read(new RequestContext(request, rule, swarm, view, rights, container, asked));
  }

  /** The reader for routes whose permissions depend only on the rule and the path, not the body. */
  static RequestActions plain(RequestContext it) throws IOException {
    return switch (it.rule().scope()) {
      case PUBLIC, NAMED, LOCAL, SOME, LIST, HISTORY, TASKS -> RequestActions.NONE;
      case ALL -> it.onAll().describedAs(it.request().target().rawQuery());
      case OBJECT -> it.rule().method().equals("GET") ? inspect(it) : it.on(it.pinObject());
      case CONTAINER, EXEC -> EntryRequests.container(it);
      case DEPLOYMENT -> DeploymentRequests.output(it);
      case APPROVAL -> PolicyRequests.decide(it);
    };
  }

  private static RequestActions inspect(RequestContext it) {
    try {
      return it.on(it.pinObject());
    } catch (ApiException missing) {
      return it.onMissing(missing);
    }
  }

  private static RequestActions repair(RequestContext it, String words) throws IOException {
    return plain(it).describedAs((words + " " + it.request().body().utf8String()).strip());
  }
}
