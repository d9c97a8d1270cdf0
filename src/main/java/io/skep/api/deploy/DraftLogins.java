package io.skep.api.deploy;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.service.LoginSelector;
import io.skep.entity.deployment.ServiceStep;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.LoginCandidates;
import io.skep.orchestrator.deploy.draft.PlanningHistory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Picks a registry login that works for each service of a planned deployment (a draft). */
final class DraftLogins {
  private DraftLogins() {}

  private record CheckedStep(ServiceStep step, List<String> warnings) {}

  /** Queries the registries concurrently; may read from disk. Changes only logins and warnings. */
  static CompletionStage<Draft> withWorkingLogins(ActiveSwarm swarm, Draft draft) {
    if (!draft.problems().isEmpty()) {
      return CompletableFuture.completedStage(draft);
    }
    LoginSelector selector = new LoginSelector(swarm);
    LoginCandidates candidates = new LoginCandidates(draft, new PlanningHistory(swarm.history()));
    List<CompletableFuture<CheckedStep>> steps =
        draft.changes().services().stream()
            .map(step -> checkLogin(selector, candidates, step).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> withSteps(draft, steps.stream().map(CompletableFuture::join).toList()));
  }

  private static CompletionStage<CheckedStep> checkLogin(
      LoginSelector selector, LoginCandidates candidates, ServiceStep step) {
    ServiceStep.Version to = step.to();
    if (to == null) { // the step has no new spec for the service
      return CompletableFuture.completedStage(new CheckedStep(step, List.of()));
    }
    LoginCandidates.Ranking logins = candidates.rank(step);
    return selector
        .select(to.spec().image(), logins.preferred(), logins.fallbacks())
        .thenApply(
            choice -> new CheckedStep(step.withRegistryAuth(choice.login()), choice.warnings()));
  }

  private static Draft withSteps(Draft draft, List<CheckedStep> steps) {
    // An undo request carries no login, so there is none to warn about.
    Stream<String> warnings =
        draft.spec().undoes() == null
            ? steps.stream().flatMap(each -> each.warnings().stream()).distinct()
            : Stream.empty();
    return new Draft(
        draft.spec(),
        draft.changes().withServices(steps.stream().map(CheckedStep::step).toList()),
        draft.view(),
        draft.comparedObjects(),
        Stream.concat(draft.warnings().stream(), warnings).toList(),
        draft.problems(),
        draft.interpretation());
  }
}
