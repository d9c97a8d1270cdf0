package io.skep.api.deploy;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.service.WorkingLogin;
import io.skep.entity.deployment.ServiceStep;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.FormerObjects;
import io.skep.orchestrator.deploy.draft.LoginCandidates;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Picks a registry login that works for each service of a planned deployment (a draft). */
final class DraftLogins {
  private DraftLogins() {}

  private record Checked(ServiceStep step, List<String> warnings) {}

  /** Queries the registries concurrently; may read from disk. Keeps the draft's fingerprint. */
  static CompletionStage<Draft> working(ActiveSwarm swarm, Draft draft) {
    if (!draft.problems().isEmpty()) {
      return CompletableFuture.completedStage(draft);
    }
    WorkingLogin working = new WorkingLogin(swarm);
    LoginCandidates candidates = new LoginCandidates(draft, new FormerObjects(swarm.history()));
    List<CompletableFuture<Checked>> steps =
        draft.changes().services().stream()
            .map(step -> checked(working, candidates, step).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> with(draft, steps.stream().map(CompletableFuture::join).toList()));
  }

  private static CompletionStage<Checked> checked(
      WorkingLogin working, LoginCandidates candidates, ServiceStep step) {
    ServiceStep.Version to = step.to();
    if (to == null) {
      return CompletableFuture.completedStage(new Checked(step, List.of()));
    }
    LoginCandidates.Ranking logins = candidates.of(step);
    return working
        .of(to.spec().image(), logins.wanted(), logins.others())
        .thenApply(choice -> new Checked(step.withLogin(choice.login()), choice.warnings()));
  }

  private static Draft with(Draft draft, List<Checked> steps) {
    // An undo request carries no login, so there is none to warn about.
    Stream<String> warnings =
        draft.spec().undoes() == null
            ? steps.stream().flatMap(each -> each.warnings().stream()).distinct()
            : Stream.empty();
    return new Draft(
        draft.spec(),
        draft.changes().withServices(steps.stream().map(Checked::step).toList()),
        draft.view(),
        draft.compared(),
        Stream.concat(draft.warnings().stream(), warnings).toList(),
        draft.problems(),
        draft.reading());
  }
}
