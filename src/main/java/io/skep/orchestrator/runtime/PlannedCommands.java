package io.skep.orchestrator.runtime;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.SecretId;
import io.skep.orchestrator.DeploymentAction;
import io.skep.orchestrator.PlannedCommand;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends each command that the orchestrator has planned to its entity, such as a task. */
public final class PlannedCommands {
  private PlannedCommands() {}

  public static CompletionStage<CommandResult> send(
      Commands commands, PlannedCommand planned, Meta meta) {
    return switch (planned) {
      case PlannedCommand.ToTask to -> commands.task(to.id(), to.command(), meta);
      case PlannedCommand.ToService to -> commands.service(to.id(), to.command(), meta);
      case PlannedCommand.ToVolume to -> commands.volume(to.id(), to.command(), meta);
      case PlannedCommand.ToCluster to -> commands.cluster(to.command(), meta);
      case PlannedCommand.OfDeployment step ->
          sendForDeployment(commands, step, step.meta(meta))
              .thenCompose(result -> reportIfRefused(commands, step, result, meta));
    };
  }

  // The step's source is the stack deployment that it belongs to.
  private static CompletionStage<CommandResult> sendForDeployment(
      Commands commands, PlannedCommand.OfDeployment step, Meta meta) {
    return switch (step.command()) {
      case DeploymentAction.ToDeployment to ->
          commands.deployment(step.source().id(), to.command(), meta);
      case DeploymentAction.ToService to -> commands.service(to.id(), to.command(), meta);
      case DeploymentAction.ToVolume to -> commands.volume(to.volume().id(), to.command(), meta);
      case DeploymentAction.ToNetwork to ->
          commands.network(new NetworkId(to.object().id()), to.command(), meta);
      case DeploymentAction.ToSecretOrConfig to ->
          to.object().kind() == EntityKind.SECRET
              ? commands.secret(new SecretId(to.object().id()), to.command(), meta)
              : commands.config(new ConfigId(to.object().id()), to.command(), meta);
    };
  }

  /** Reports a refusal to the deployment, which could not otherwise see it in the swarm state. */
  private static CompletionStage<CommandResult> reportIfRefused(
      Commands commands, PlannedCommand.OfDeployment step, CommandResult result, Meta meta) {
    Optional<DeploymentCommand> report =
        result instanceof CommandResult.Refused refused
            ? step.command().onRejection(refused.why(), step.source().rollback())
            : Optional.empty();
    return report
        .map(command -> commands.deployment(step.source().id(), command, meta))
        .orElseGet(() -> CompletableFuture.completedFuture(result));
  }
}
