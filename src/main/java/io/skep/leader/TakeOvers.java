package io.skep.leader;

import io.skep.entity.deployment.ContainerStep;
import io.skep.model.Cause;
import io.skep.model.DeploymentId;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.orchestrator.deploy.Rollout;
import io.skep.orchestrator.deploy.TakeOverSteps;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestions;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Makes the calls of {@link TakeOverSteps} during one term, and records their ends. A container has
 * a thread for as long as a call for it is due. Thread-safe.
 */
final class TakeOvers implements ViewListener {
  private static final Principal PRINCIPAL = Principal.system("deployer");

  /** A node that needs longer goes on, and says so when it is asked again. */
  private static final Duration ANSWER = Duration.ofSeconds(15);

  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Term term;
  private final AgentQuestions agents;
  private final Consumer<Throwable> failed;
  private final Set<ContainerStep> served = ConcurrentHashMap.newKeySet();
  private volatile boolean ended;

  private TakeOvers(Term term, AgentQuestions agents, Consumer<Throwable> failed) {
    this.term = term;
    this.agents = agents;
    this.failed = failed;
  }

  /** Starts with the deployments that are under way, and returns what ends the work. */
  static Runnable lead(Term term, AgentQuestions agents, Consumer<Throwable> failed) {
    TakeOvers calls = new TakeOvers(term, agents, failed);
    calls.changed(term.view().listen(calls), List.of());
    return () -> {
      calls.ended = true;
      term.view().unlisten(calls);
    };
  }

  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    for (DeploymentId id : view.shared().deployments().underWay().keySet()) {
      for (TakeOverSteps.Call call : steps(view, id).map(TakeOverSteps::calls).orElse(List.of())) {
        if (!ended && served.add(call.container())) {
          Thread.ofVirtual()
              .name("take-over")
              .uncaughtExceptionHandler((_, why) -> failed.accept(why))
              .start(() -> serve(id, call.container()));
        }
      }
    }
  }

  private Optional<TakeOverSteps> steps(SwarmView view, DeploymentId id) {
    return view.shared()
        .deployments()
        .get(id)
        .filter(it -> !it.state().hasEnded() && it.changes().hasContainers())
        .map(_ -> new TakeOverSteps(Rollout.of(view, id, term.clock().instant(), term.limits())));
  }

  private void serve(DeploymentId id, ContainerStep container) {
    while (!ended && call(id, container)) {
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    served.remove(container);
    changed(term.view().current(), List.of()); // The way back may have begun just now.
  }

  /** Makes the call that is due for a container; returns false if there is none. */
  private boolean call(DeploymentId id, ContainerStep container) {
    TakeOverSteps steps = steps(term.view().current(), id).orElse(null);
    TakeOverSteps.Call call =
        steps == null
            ? null
            : steps.calls().stream()
                .filter(each -> each.container().equals(container))
                .findFirst()
                .orElse(null);
    if (steps == null || call == null) {
      return false;
    }
    AgentQuestion order =
        new AgentQuestion.ChangeContainer(
            container.id(),
            steps.version(),
            call.stop(),
            call.start(),
            call.restart(),
            call.awaitsHealth());
    if (agents.ask(container.node(), order, ANSWER).toCompletableFuture().join().orElse(null)
        instanceof AgentAnswer.ContainerChanged(String error)) {
      var _ =
          term.timed()
              .deployment(
                  id,
                  steps.ended(container, error),
                  new Meta(term.clock().instant(), PRINCIPAL, Cause.event(steps.version())))
              .handle((_, _) -> true) // A call whose end was not recorded is made again.
              .toCompletableFuture()
              .join();
    }
    return true;
  }
}
