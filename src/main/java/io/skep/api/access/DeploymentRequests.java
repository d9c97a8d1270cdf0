package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Action;
import io.skep.access.HistoryVisibility;
import io.skep.access.Kind;
import io.skep.access.Verb;
import io.skep.api.deploy.AuthorizedDraft;
import io.skep.api.deploy.DraftJson;
import io.skep.api.deploy.Drafter;
import io.skep.api.deploy.Drafts;
import io.skep.api.deploy.FoundDeployment;
import io.skep.api.http.ApiException;
import io.skep.audit.history.DeploymentSummary;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.Operation;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.Cause;
import io.skep.model.Decrypter;
import io.skep.model.Meta;
import io.skep.model.display.PlainText;
import io.skep.model.display.SecretMasking;
import io.skep.model.stack.ProjectOrigin;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.DraftPermissions;
import io.skep.orchestrator.deploy.draft.NodeChecks.Hidden;
import io.skep.orchestrator.deploy.draft.StackImages;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines the permissions that deployment requests need, and what a second user may have to
 * approve; see {@link RequestReaders}. Computes the deployment's draft (its plan) and attaches it
 * to the request, so that the handler carries out what was authorized. A "rule" is a route's entry
 * in the access table, and {@code Hidden} names the parts of a plan that may be withheld.
 */
final class DeploymentRequests {
  private DeploymentRequests() {}

  static RequestActions deploy(RequestContext context) throws IOException {
    JsonNode body = body(context);
    // Ask the nodes for their images first: rights and approvals must cover a rebuilt image too.
    Drafter drafter =
        ApiException.await(
            Drafts.ofStack(
                    context.swarm(),
                    context.view(),
                    context.nameOrId(),
                    body,
                    (_, service) ->
                        StackImages.accessFor(context.view(), service, context.rights()))
                .withImageSurvey(context.swarm(), context.request().toApiRequest()));
    RequestActions actions = actionsFor(context, drafter);
    Draft draft = drafter.draft(context.swarm(), context.view(), meta(context));
    // A takeover replaces the containers of a Compose project. It is described by the project,
    // because nodes are queried for containers only after the client is authorized.
    return Drafts.projectToTakeOver(body)
        .map(
            project ->
                actions
                    .requiring(List.of(DraftPermissions.TAKE_OVER_PERMISSION))
                    .withChanges(
                        Stream.concat(
                                Stream.of(describeTakeover(draft, project)),
                                actions.changes().stream())
                            .toList())
                    .withApprovalKey(
                        actions.approvalKey() + "\n" + describeTakeover(draft, project))
                    .withEffect(
                        draft.problems().isEmpty()
                            ? RequestActions.Effect.DEFAULT
                            : actions.effect()))
        .orElse(actions);
  }

  private static String describeTakeover(Draft draft, ProjectOrigin project) {
    return Stream.of(draft.spec().stack(), project.name(), project.directory())
        .filter(each -> !each.isEmpty())
        .distinct()
        .map(PlainText::line)
        .collect(Collectors.joining(" or ", "stop and take over the Compose project ", ""));
  }

  static RequestActions undo(RequestContext context) throws IOException {
    JsonNode body = body(context);
    return actionsFor(context, Drafts.ofUndo(pinDeployment(context).id().value(), body));
  }

  static RequestActions operation(RequestContext context, Operation operation) throws IOException {
    return actionsFor(context, Drafts.ofOperation(operation, context.nameOrId(), body(context)));
  }

  /**
   * The deployment's author may roll it back without a second user's approval, because the rollback
   * was approved with it. Stopping it halfway was not.
   */
  static RequestActions cancel(RequestContext context) throws IOException {
    boolean rollsBack = body(context).path("rollback").asBoolean(true);
    Deployment deployment = pinDeployment(context).value();
    boolean isAuthor =
        deployment.origin().principal().subject().equals(context.request().principal().subject());
    List<Action> actions =
        deployment.changes().services().stream()
            .flatMap(ServiceStep::specs)
            .map(spec -> new Action(Verb.UPDATE, Kind.SERVICE, spec.labels()))
            .toList();
    return RequestActions.forObject(deployment.spec().stack())
        .requiring(
            actions.isEmpty() ? context.rule().actions(Kind.SERVICE, deployment.labels()) : actions)
        .withChanges(
            List.of(rollsBack ? "take the deployment back" : "stop the deployment where it is"))
        .needsNoApprovalIf(isAuthor && rollsBack);
  }

  /** Reading a deployment's output needs rights for the service that failed. */
  static RequestActions readOutput(RequestContext context) {
    Deployment deployment = pinDeployment(context).value();
    Map<String, String> labels =
        Optional.ofNullable(deployment.failure())
            .map(DeploymentFailed::service)
            .flatMap(context.view()::service)
            .map(each -> each.value().spec().labels())
            .orElse(deployment.labels());
    return RequestActions.forObject(deployment.spec().stack())
        .requiring(context.rule().actions(Kind.SERVICE, labels));
  }

  private static JsonNode body(RequestContext context) throws IOException {
    return context.request().toApiRequest().jsonOrEmpty();
  }

  private static Meta meta(RequestContext context) {
    return new Meta(
        Instant.now(), context.request().principal(), Cause.event(context.view().index()));
  }

  /** Finds the deployment and puts its ID in the path, so that the handler gets the same one. */
  private static FoundDeployment pinDeployment(RequestContext context) {
    HistoryVisibility visibility =
        new HistoryVisibility(context.request().principal().subject(), context.rights());
    FoundDeployment found =
        FoundDeployment.named(
            context.swarm().history(), context.view(), visibility, context.nameOrId());
    context.request().replacePathSegment(context.rule().objectSegment(), found.id().value());
    return found;
  }

  private static RequestActions actionsFor(RequestContext context, Drafter drafter) {
    Draft draft = drafter.draft(context.swarm(), context.view(), meta(context));
    ViewReferences references = new ViewReferences(draft.view(), context.rights());
    Map<Action, String> needs = DraftPermissions.of(draft, references);
    Function<Action, String> nameInDenial =
        action -> {
          // A denial must not reveal which version of a secret or config matches the sent content.
          String neededFor = needs.getOrDefault(action, "");
          ViewReferences.ObjectName used = references.used().get(action);
          return used == null
                  || draft.comparedObjects().stream()
                      .anyMatch(each -> each.name().equals(neededFor))
              ? neededFor
              : used.name();
        };
    AuthorizedDraft.attachTo(context.request(), drafter, draft, unreadableParts(context, draft));
    // Identify the approval by the plan and the contents, not by the body: a pipeline that runs
    // again may send other paths and newer credentials.
    String contents = contents(draft, context.swarm().secretBox());
    return RequestActions.forObject(DeploymentSummary.title(draft.spec()))
        .requiring(List.copyOf(needs.keySet()), nameInDenial)
        .withChanges(new DraftJson(draft, SecretMasking.ON).lines())
        .withApprovalKey(String.join("\n", draft.fingerprint(), draft.spec().toString(), contents))
        .needsNoApprovalIf(!draft.problems().isEmpty() || !draft.changes().hasChanges());
  }

  private static List<Hidden> unreadableParts(RequestContext context, Draft draft) {
    return Stream.of(Hidden.values())
        .filter(each -> !actionsToSee(each, draft).stream().allMatch(context.rights()::allows))
        .toList();
  }

  private static List<Action> actionsToSee(Hidden part, Draft draft) {
    return switch (part) {
      case CONTAINERS -> List.of(new Action(Verb.READ, Kind.CONTAINER));
      case VOLUMES -> List.of(new Action(Verb.USE, Kind.VOLUME));
      case SERVICES -> DraftPermissions.toReadServices(draft);
    };
  }

  /** Returns the decrypted content of the draft's secrets and configs, in Base64. */
  private static String contents(Draft draft, Decrypter decrypter) {
    return draft.changes().payloads().stream()
        .flatMap(
            step ->
                Optional.ofNullable(step.content())
                    .flatMap(
                        content -> decrypter.decryptPayload(step.object().persistenceId(), content))
                    .stream())
        .map(Base64.getEncoder()::encodeToString)
        .collect(Collectors.joining(" "));
  }
}
