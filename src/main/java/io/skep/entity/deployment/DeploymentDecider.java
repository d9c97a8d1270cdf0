package io.skep.entity.deployment;

import static io.skep.model.Decision.acceptIf;

import io.skep.entity.Decider;
import io.skep.entity.deployment.DeploymentCommand.CancelDeployment;
import io.skep.entity.deployment.DeploymentCommand.EndDeployment;
import io.skep.entity.deployment.DeploymentCommand.FailDeployment;
import io.skep.entity.deployment.DeploymentCommand.FinishStep;
import io.skep.entity.deployment.DeploymentCommand.StartDeployment;
import io.skep.entity.deployment.DeploymentEvent.DeploymentAbandoned;
import io.skep.entity.deployment.DeploymentEvent.DeploymentEnded;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NotFound;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the commands to a deployment (one change of a stack) into events, and applies those to its
 * state. A deployment fails at most once, and never resumes afterwards. A step changes one object,
 * and {@code back} means that it is part of the rollback. An "abandoned" deployment was cancelled
 * without a rollback. Discarded IDs are those of its secrets and configs that do not exist.
 */
public record DeploymentDecider(String id)
    implements Decider<DeploymentCommand, DeploymentEvent, Deployment> {
  @Override
  public Decision<DeploymentEvent> decide(
      @Nullable Deployment deployment, DeploymentCommand command) {
    if (deployment == null) {
      return command instanceof StartDeployment start
          ? Decision.accept(start.started())
          : Decision.refuse(new NotFound(EntityKind.DEPLOYMENT, id));
    }
    if (deployment.state().hasEnded()) {
      return command instanceof CancelDeployment
          ? Decision.refuse(new DeploymentRejection.AlreadyEnded(id, deployment.state()))
          : Decision.noChange();
    }
    return switch (command) {
      case StartDeployment _ -> Decision.noChange();
      case CancelDeployment cancel -> cancel(deployment, cancel);
      case FailDeployment fail -> acceptIf(!deployment.hasFailed(), fail.failure());
      case FinishStep(StepFinished step) ->
          acceptIf(
              step.back() == deployment.hasFailed()
                  && deployment.finishedStep(step.object(), step.back()).isEmpty(),
              step);
      case EndDeployment end ->
          acceptIf(
              end.isRollback() == deployment.hasFailed(),
              new DeploymentEnded(outcome(deployment), end.discardedIds()));
    };
  }

  private static Decision<DeploymentEvent> cancel(Deployment deployment, CancelDeployment cancel) {
    List<DeploymentEvent> events = new ArrayList<>();
    if (!cancel.rollback() && !deployment.abandoned()) {
      // Stored before the failure, so that no rollback begins between the two events.
      events.add(new DeploymentAbandoned());
    }
    if (!deployment.hasFailed()) {
      events.add(new DeploymentFailed(cancel.reason(), null));
    }
    return new Decision.Accepted<>(events);
  }

  private static DeploymentState outcome(Deployment deployment) {
    if (!deployment.hasFailed()) {
      // Stopping a stack skips nodes that are down, but then counts as failed.
      return deployment.spec().operation() == Operation.STOP
              && deployment.finished().stream().anyMatch(step -> step.problem() != null)
          ? DeploymentState.FAILED
          : DeploymentState.SUCCEEDED;
    }
    return deployment.skipsRollback()
            || deployment.finished().stream()
                .anyMatch(step -> step.back() && step.problem() != null)
        ? DeploymentState.FAILED
        : DeploymentState.ROLLED_BACK;
  }

  @Override
  public Deployment apply(@Nullable Deployment deployment, DeploymentEvent event, Meta meta) {
    if (event instanceof DeploymentStarted it) {
      return new Deployment(
          it.spec(),
          it.labels(),
          it.changes(),
          meta,
          meta.time(),
          DeploymentState.RUNNING,
          List.of(),
          null,
          false);
    }
    if (deployment == null) {
      throw new IllegalStateException("deployment " + id + ": starts with " + event);
    }
    DeploymentState next =
        switch (event) {
          case DeploymentFailed _ -> DeploymentState.ROLLING_BACK;
          case DeploymentEnded ended -> ended.outcome();
          case DeploymentStarted _, StepFinished _, DeploymentAbandoned _ -> deployment.state();
        };
    return new Deployment(
        deployment.spec(),
        deployment.labels(),
        next.hasEnded() ? deployment.changes().withoutSpecs() : deployment.changes(),
        deployment.origin(),
        meta.time(),
        next,
        event instanceof StepFinished step
            ? Stream.concat(deployment.finished().stream(), Stream.of(step)).toList()
            : deployment.finished(),
        event instanceof DeploymentFailed failed ? failed : deployment.failure(),
        deployment.abandoned() || event instanceof DeploymentAbandoned);
  }
}
