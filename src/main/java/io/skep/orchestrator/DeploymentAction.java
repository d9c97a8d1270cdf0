package io.skep.orchestrator;

import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.deployment.DeploymentCommand.FailDeployment;
import io.skep.entity.deployment.DeploymentCommand.FinishStep;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.ObjectRejection;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import java.util.Optional;

/** A command that a stack deployment sends, either to itself or to an object of its stack. */
public sealed interface DeploymentAction {
  /** Records the deployment's own progress. */
  record ToDeployment(DeploymentCommand command) implements DeploymentAction {}

  record ToService(ServiceId id, String name, ServiceCommand command) implements DeploymentAction {}

  record ToNetwork(StackChanges.SharedObject object, NetworkCommand command)
      implements DeploymentAction {}

  /** Creates a cluster volume, which is all that a deployment does to one. */
  record ToVolume(StackChanges.NewVolume volume) implements DeploymentAction {
    public VolumeCommand command() {
      return new VolumeCommand.CreateVolume(volume.spec());
    }
  }

  record ToSecretOrConfig(StackChanges.SharedObject object, PayloadCommand command)
      implements DeploymentAction {}

  /**
   * Returns the command that records a rejection of this one; empty if planning again is enough. A
   * rejection fails the deployment, unless it is rolling back or only removing an unused object.
   */
  default Optional<DeploymentCommand> onRejection(Rejection rejection, boolean rollingBack) {
    if (rejection instanceof ObjectRejection.OutOfSequence) { // the object has changed meanwhile
      return Optional.empty();
    }
    return switch (this) {
      case ToDeployment _ -> Optional.empty();
      case ToService to -> onRejection(to.name(), rejection, rollingBack, false);
      case ToVolume to ->
          onRejection(to.volume().object().kindAndName(), rejection, rollingBack, false);
      case ToNetwork to ->
          onRejection(
              to.object().kindAndName(),
              rejection,
              rollingBack,
              to.command() instanceof RemoveNetwork);
      case ToSecretOrConfig to ->
          onRejection(
              to.object().kindAndName(),
              rejection,
              rollingBack,
              to.command() instanceof RemovePayload);
    };
  }

  private static Optional<DeploymentCommand> onRejection(
      String object, Rejection rejection, boolean rollingBack, boolean cleansUp) {
    return Optional.of(
        rollingBack || cleansUp
            ? new FinishStep(new StepFinished(object, rollingBack, rejection.message()))
            : new FailDeployment(new DeploymentFailed(object + ": " + rejection.message(), null)));
  }
}
