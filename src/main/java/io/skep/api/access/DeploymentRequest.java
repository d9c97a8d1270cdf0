package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Sight;
import io.skep.access.Verb;
import io.skep.api.deploy.DraftJson;
import io.skep.api.deploy.Drafts;
import io.skep.api.deploy.FoundDeployment;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.audit.history.DeploymentSummary;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.Cause;
import io.skep.model.Decrypter;
import io.skep.model.Meta;
import io.skep.model.display.Masking;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.DraftNeeds;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What a request about a deployment needs.
 *
 * @param object the stack, and its author's message
 * @param changes what it would do, entry by entry
 * @param identity what an approval is for
 * @param isHarmless whether it needs no approval in any case
 */
record DeploymentRequest(
    List<Action> actions,
    String object,
    List<String> changes,
    String identity,
    boolean isHarmless) {
  /**
   * Judges a request, and pins the deployment and the plan that were judged.
   *
   * @param names gets the names of the objects of the actions
   */
  static DeploymentRequest judge(
      IncomingRequest request,
      RouteRule rule,
      ActiveSwarm swarm,
      Rights rights,
      Map<Action, ViewReferences.Named> names)
      throws IOException {
    JsonNode body = request.body().isEmpty() ? Json.object() : request.json();
    SwarmView view = swarm.view().current();
    String asked = rule.asked(request.target());
    Meta meta = new Meta(Instant.now(), request.principal(), Cause.event(view.index()));
    if (rule.operation().equals("deploy")) {
      return of(Drafts.ofStack(swarm, view, asked, body, meta), swarm.secrets(), request, names);
    }
    FoundDeployment found =
        FoundDeployment.named(
            swarm.history(), view, new Sight(request.principal().subject(), rights), asked);
    request.pin(rule.position(), found.id().value());
    if (rule.operation().equals("undo")) {
      return of(Drafts.ofUndo(swarm, view, found, body, meta), swarm.secrets(), request, names);
    }
    Deployment deployment = found.value();
    if (rule.operation().equals("cancel")) {
      return ofCancel(deployment, request, body);
    }
    Map<String, String> labels =
        Optional.ofNullable(deployment.failure())
            .map(DeploymentFailed::service)
            .flatMap(view::service)
            .map(each -> each.value().spec().labels())
            .orElse(deployment.labels());
    return new DeploymentRequest(
        rule.verbs().stream().map(verb -> new Action(verb, Kind.SERVICE, labels)).toList(),
        deployment.spec().stack(),
        List.of(),
        "",
        false);
  }

  /** The rollback is part of what its author was allowed. To stop half way is not. */
  private static DeploymentRequest ofCancel(
      Deployment deployment, IncomingRequest request, JsonNode body) {
    boolean rollsBack = body.path("rollback").asBoolean(true);
    boolean isAuthor =
        deployment.origin().principal().subject().equals(request.principal().subject());
    List<Action> actions =
        deployment.changes().services().stream()
            .flatMap(ServiceStep::specs)
            .map(spec -> new Action(Verb.UPDATE, Kind.SERVICE, spec.labels()))
            .toList();
    return new DeploymentRequest(
        actions.isEmpty()
            ? List.of(new Action(Verb.UPDATE, Kind.SERVICE, deployment.labels()))
            : actions,
        deployment.spec().stack(),
        List.of(rollsBack ? "take the deployment back" : "stop the deployment where it is"),
        "",
        isAuthor && rollsBack);
  }

  private static DeploymentRequest of(
      Draft draft,
      Decrypter box,
      IncomingRequest request,
      Map<Action, ViewReferences.Named> names) {
    ViewReferences references = new ViewReferences(draft.view());
    Map<Action, String> needs = DraftNeeds.of(draft, references);
    needs.forEach(
        (action, sake) -> {
          // The words of a denial must not depend on which version has the content that was sent.
          ViewReferences.Named used = references.used().get(action);
          String name =
              used == null || draft.compared().stream().anyMatch(each -> each.name().equals(sake))
                  ? sake
                  : used.name();
          if (action.kind() != Kind.VOLUME) {
            names.putIfAbsent(action, new ViewReferences.Named(name, name));
          }
        });
    request.setHeader(Drafts.JUDGED, draft.fingerprint());
    DeploymentSpec spec = draft.spec();
    // The files may be in another directory, and the credentials newer, when a pipeline runs again.
    String identity = String.join("\n", draft.fingerprint(), spec.toString(), contents(draft, box));
    return new DeploymentRequest(
        List.copyOf(needs.keySet()),
        DeploymentSummary.purpose(spec),
        new DraftJson(draft, Masking.ON).lines(),
        identity,
        !draft.problems().isEmpty() || !draft.changes().any());
  }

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
