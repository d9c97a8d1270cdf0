package io.skep.leader.nodework;

import io.skep.entity.deployment.ContainerStep;
import io.skep.leader.term.Term;
import io.skep.model.Cause;
import io.skep.model.DeploymentId;
import io.skep.model.Feature;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.orchestrator.deploy.ComposeTakeover;
import io.skep.orchestrator.deploy.Rollout;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stops or restarts the containers of a Docker Compose project that a deployment takes over, as
 * {@link ComposeTakeover} decides, and records the outcomes. Each container is one job. The {@code
 * term} has the leader's clock and commands for its current Raft term.
 */
public record ComposeTakeOvers(Term term) implements NodeWork<ComposeTakeOvers.Container> {
  private static final Principal PRINCIPAL = Principal.system("deployer");

  /** A node that takes longer keeps working, and reports the result when it is asked again. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(15);

  /** A container that a deployment stops or starts. */
  public record Container(DeploymentId deployment, ContainerStep step) {}

  @Override
  public Feature requiredFeature() {
    return Feature.TAKE_OVERS;
  }

  @Override
  public Stream<Container> pendingJobs(SwarmView view) {
    return view.shared().deployments().underWay().keySet().stream()
        .flatMap(
            id ->
                takeoverOf(view, id).stream()
                    .flatMap(takeover -> takeover.dueRequests().stream())
                    .map(pending -> new Container(id, pending.container())));
  }

  @Override
  public Stream<Container> affectedJobs(SwarmView view, List<LoggedEvent> events) {
    return pendingJobs(view);
  }

  private Optional<ComposeTakeover> takeoverOf(SwarmView view, DeploymentId id) {
    return view.shared()
        .deployments()
        .get(id)
        .filter(it -> !it.state().hasEnded() && it.changes().changesComposeContainers())
        .map(_ -> new ComposeTakeover(Rollout.of(view, id, term.clock().instant(), term.limits())));
  }

  /** Retries until the deployment stops waiting for the node: the project must not run twice. */
  @Override
  public void run(Container container, NodeJob job) {
    while (!job.isStopped() && sendPending(container.deployment(), container.step(), job)) {
      job.sleep(NodeClient.RETRY_INTERVAL);
    }
  }

  /** Sends the pending request for the container; returns false if none is pending. */
  private boolean sendPending(DeploymentId id, ContainerStep container, NodeJob job) {
    ComposeTakeover takeover = takeoverOf(job.view(), id).orElse(null);
    ComposeTakeover.Request pending =
        takeover == null
            ? null
            : takeover.dueRequests().stream()
                .filter(each -> each.container().equals(container))
                .findFirst()
                .orElse(null);
    if (takeover == null || pending == null) {
      return false;
    }
    var request =
        new AgentQuestion.ChangeContainer(
            container.id(),
            takeover.startIndex(), // log index of the deployment's start, or of its failure
            pending.stop(),
            pending.start(),
            pending.restart(),
            pending.awaitsHealth());
    AgentAnswer.ContainerChanged answer =
        job.newClient().ask(container.node(), request, ANSWER_TIMEOUT).answer();
    if (answer != null) {
      Meta meta = new Meta(term.clock().instant(), PRINCIPAL, Cause.event(takeover.startIndex()));
      // If the outcome is not stored before the command times out, the request is sent again.
      var _ =
          job.join(
              term.commandsWithTimeout()
                  .deployment(id, takeover.resultCommand(container, answer.error()), meta)
                  .handle((_, _) -> true));
    }
    return true;
  }
}
