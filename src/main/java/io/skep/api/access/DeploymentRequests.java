package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Sight;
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
import io.skep.model.display.Masking;
import io.skep.model.display.PlainText;
import io.skep.model.stack.ProjectOrigin;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.DraftNeeds;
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
 * Determines the permissions that deployment requests need; see {@link RequestReaders}. Computes
 * the deployment's draft (its plan) and attaches it to the request, so that the handler carries out
 * what was authorized.
 */
final class DeploymentRequests {
  private DeploymentRequests() {}

  static RequestActions deploy(RequestContext it) throws IOException {
    JsonNode body = body(it);
    // Query the nodes' images first, because rights and approvals must cover a rebuilt image too.
    Drafter drafter =
        ApiException.await(
            Drafts.ofStack(
                    it.swarm(),
                    it.view(),
                    it.asked(),
                    body,
                    (_, service) -> StackImages.reach(it.view(), service, it.rights()))
                .withImageSurvey(it.swarm(), it.request().toApiRequest()));
    RequestActions actions = of(it, drafter);
    Draft draft = drafter.draft(it.swarm(), it.view(), meta(it));
    // A takeover is described by its Compose project, not by its containers, because nodes are
    // queried for containers only after the client is authorized.
    return Drafts.takenOver(body)
        .map(
            project ->
                actions
                    .needing(List.of(DraftNeeds.TO_TAKE_OVER))
                    .changing(
                        Stream.concat(Stream.of(words(draft, project)), actions.changes().stream())
                            .toList())
                    .identifiedBy(actions.outcome() + "\n" + words(draft, project))
                    .with(
                        draft.problems().isEmpty()
                            ? RequestActions.Effect.USUAL
                            : actions.effect()))
        .orElse(actions);
  }

  private static String words(Draft draft, ProjectOrigin project) {
    return Stream.of(draft.spec().stack(), project.name(), project.directory())
        .filter(each -> !each.isEmpty())
        .distinct()
        .map(PlainText::line)
        .collect(Collectors.joining(" or ", "stop and take over the Compose project ", ""));
  }

  static RequestActions undo(RequestContext it) throws IOException {
    JsonNode body = body(it);
    return of(it, Drafts.ofUndo(pin(it).id().value(), body));
  }

  static RequestActions operation(RequestContext it, Operation operation) throws IOException {
    return of(it, Drafts.ofOperation(operation, it.asked(), body(it)));
  }

  /**
   * The deployment's author may roll it back without a new approval, because the rollback was
   * approved with it. Stopping it halfway was not.
   */
  static RequestActions cancel(RequestContext it) throws IOException {
    boolean rollsBack = body(it).path("rollback").asBoolean(true);
    Deployment deployment = pin(it).value();
    boolean isAuthor =
        deployment.origin().principal().subject().equals(it.request().principal().subject());
    List<Action> actions =
        deployment.changes().services().stream()
            .flatMap(ServiceStep::specs)
            .map(spec -> new Action(Verb.UPDATE, Kind.SERVICE, spec.labels()))
            .toList();
    return RequestActions.about(deployment.spec().stack())
        .needing(actions.isEmpty() ? it.rule().actions(Kind.SERVICE, deployment.labels()) : actions)
        .changing(
            List.of(rollsBack ? "take the deployment back" : "stop the deployment where it is"))
        .harmlessIf(isAuthor && rollsBack);
  }

  /** Reading a deployment's output needs rights for the service that failed. */
  static RequestActions output(RequestContext it) {
    Deployment deployment = pin(it).value();
    Map<String, String> labels =
        Optional.ofNullable(deployment.failure())
            .map(DeploymentFailed::service)
            .flatMap(it.view()::service)
            .map(each -> each.value().spec().labels())
            .orElse(deployment.labels());
    return RequestActions.about(deployment.spec().stack())
        .needing(it.rule().actions(Kind.SERVICE, labels));
  }

  private static JsonNode body(RequestContext it) throws IOException {
    return it.request().toApiRequest().jsonOrEmpty();
  }

  private static Meta meta(RequestContext it) {
    return new Meta(Instant.now(), it.request().principal(), Cause.event(it.view().index()));
  }

  private static FoundDeployment pin(RequestContext it) {
    Sight sight = new Sight(it.request().principal().subject(), it.rights());
    FoundDeployment found =
        FoundDeployment.named(it.swarm().history(), it.view(), sight, it.asked());
    it.request().pin(it.rule().position(), found.id().value());
    return found;
  }

  private static RequestActions of(RequestContext it, Drafter drafter) {
    Draft draft = drafter.draft(it.swarm(), it.view(), meta(it));
    ViewReferences references = new ViewReferences(draft.view(), it.rights());
    Map<Action, String> needs = DraftNeeds.of(draft, references);
    Function<Action, String> name =
        action -> {
          // A denial must not reveal which version of a secret or config matches the sent content.
          String sake = needs.getOrDefault(action, "");
          ViewReferences.Named used = references.used().get(action);
          return used == null
                  || draft.compared().stream().anyMatch(each -> each.name().equals(sake))
              ? sake
              : used.name();
        };
    AuthorizedDraft.attachTo(it.request(), drafter, draft, hidden(it, draft));
    // Identify the approval by the plan and the contents, not by the body: a pipeline that runs
    // again may send other paths and newer credentials.
    String contents = contents(draft, it.swarm().secrets());
    return RequestActions.about(DeploymentSummary.purpose(draft.spec()))
        .needing(List.copyOf(needs.keySet()), name)
        .changing(new DraftJson(draft, Masking.ON).lines())
        .identifiedBy(String.join("\n", draft.fingerprint(), draft.spec().toString(), contents))
        .harmlessIf(!draft.problems().isEmpty() || !draft.changes().any());
  }

  /** Returns the parts of the draft that the client may not read. */
  private static List<Hidden> hidden(RequestContext it, Draft draft) {
    return Stream.of(Hidden.values())
        .filter(each -> !toSee(each, draft).stream().allMatch(it.rights()::allow))
        .toList();
  }

  private static List<Action> toSee(Hidden part, Draft draft) {
    return switch (part) {
      case CONTAINERS -> List.of(new Action(Verb.READ, Kind.CONTAINER));
      case VOLUMES -> List.of(new Action(Verb.USE, Kind.VOLUME));
      case SERVICES -> DraftNeeds.toReadStack(draft);
    };
  }

  /** Returns the decrypted content of the draft's secrets and configs, in Base64. */
  private static String contents(Draft draft, Decrypter box) {
    return draft.changes().payloads().stream()
        .flatMap(
            step ->
                Optional.ofNullable(step.content())
                    .flatMap(content -> box.payload(step.object().persistenceId(), content))
                    .stream())
        .map(Base64.getEncoder()::encodeToString)
        .collect(Collectors.joining(" "));
  }
}
