package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.StackChanges;
import io.skep.entity.deployment.StackChanges.PayloadStep;
import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.payload.PayloadCommand.UpdatePayload;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.EntityKind;
import io.skep.model.SealedBytes;
import io.skep.orchestrator.DeploymentAction;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds a stack deployment's outstanding commands for its shared objects: networks and payloads
 * (secrets and configs). {@code isSkipped} tests an object's kind and name.
 */
public final class SharedObjectSteps {
  private SharedObjectSteps() {}

  /** Returns the creations and label updates, which come before the services. */
  public static List<DeploymentAction> beforeServices(
      SwarmView view, StackChanges changes, Predicate<String> isSkipped) {
    return Stream.concat(
            changes.networks().stream()
                .filter(each -> !exists(view, each.object()))
                .map(
                    each ->
                        new DeploymentAction.ToNetwork(
                            each.object(), new CreateNetwork(each.spec()))),
            changes.payloads().stream()
                .filter(step -> !isSkipped.test(step.object().kindAndName()))
                .<DeploymentAction>flatMap(
                    step ->
                        command(view, step)
                            .map(
                                command ->
                                    new DeploymentAction.ToSecretOrConfig(step.object(), command))
                            .stream()))
        .toList();
  }

  private static Optional<PayloadCommand> command(SwarmView view, PayloadStep step) {
    SealedBytes content = step.content(); // encrypted; null if only the labels change
    if (content != null) {
      return exists(view, step.object())
          ? Optional.empty()
          : Optional.of(new CreatePayload(step.to(), content));
    }
    return findPayload(view, step.object())
        .filter(stored -> stored.spec().equals(step.from()))
        .map(stored -> new UpdatePayload(step.to(), stored.revision()));
  }

  /** Returns the removals, which come after the services. */
  static List<DeploymentAction> afterServices(
      SwarmView view, StackChanges changes, Predicate<String> isSkipped) {
    return changes.removals().stream()
        .filter(object -> exists(view, object) && !isSkipped.test(object.kindAndName()))
        .filter(object -> !VolumeSteps.isDriverSecret(view, object))
        .<DeploymentAction>map(
            object ->
                object.kind() == EntityKind.NETWORK
                    ? new DeploymentAction.ToNetwork(object, new RemoveNetwork())
                    : new DeploymentAction.ToSecretOrConfig(object, new RemovePayload()))
        .toList();
  }

  /** Returns the IDs of planned payloads that do not exist, to destroy their encryption keys. */
  static List<String> keysToDestroy(SwarmView view, StackChanges changes) {
    return changes.objectsToCreate().stream()
        .filter(object -> object.kind() != EntityKind.NETWORK && !exists(view, object))
        .map(SharedObject::persistenceId)
        .toList();
  }

  private static boolean exists(SwarmView view, SharedObject object) {
    return !view.isGone(object.persistenceId());
  }

  public static Optional<SealedPayload> findPayload(SwarmView view, SharedObject object) {
    return view.shared().payload(object.kind(), object.id());
  }
}
