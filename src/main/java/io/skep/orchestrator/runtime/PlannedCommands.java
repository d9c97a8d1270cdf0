package io.skep.orchestrator.runtime;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.SecretId;
import io.skep.orchestrator.DeploymentOrder;
import io.skep.orchestrator.PlannedCommand;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Routes each {@link PlannedCommand} to the entity that it addresses. */
public final class PlannedCommands {
  private PlannedCommands() {}

  public static CompletionStage<CommandResult> send(
      Commands commands, PlannedCommand planned, Meta meta) {
    return switch (planned) {
      case PlannedCommand.ToTask to -> commands.task(to.id(), to.command(), meta);
      case PlannedCommand.ToService to -> commands.service(to.id(), to.command(), meta);
      case PlannedCommand.ToVolume to -> commands.volume(to.id(), to.command(), meta);
      case PlannedCommand.ToCluster to -> commands.cluster(to.command(), meta);
      case PlannedCommand.OfDeployment of ->
          order(commands, of, of.meta(meta))
              .thenCompose(result -> noted(commands, of, result, meta));
    };
  }

  private static CompletionStage<CommandResult> order(
      Commands commands, PlannedCommand.OfDeployment of, Meta meta) {
    return switch (of.order()) {
      case DeploymentOrder.ToItself to -> commands.deployment(of.source().id(), to.command(), meta);
      case DeploymentOrder.ToService to -> commands.service(to.id(), to.command(), meta);
      case DeploymentOrder.ToVolume to -> commands.volume(to.volume().id(), to.command(), meta);
      case DeploymentOrder.ToNetwork to ->
          commands.network(new NetworkId(to.object().id()), to.command(), meta);
      case DeploymentOrder.ToPayload to ->
          to.object().kind() == EntityKind.SECRET
              ? commands.secret(new SecretId(to.object().id()), to.command(), meta)
              : commands.config(new ConfigId(to.object().id()), to.command(), meta);
    };
  }

  /** Reports a refusal to the deployment, which could not otherwise see it in the swarm state. */
  private static CompletionStage<CommandResult> noted(
      Commands commands, PlannedCommand.OfDeployment of, CommandResult result, Meta meta) {
    Optional<DeploymentCommand> note =
        result instanceof CommandResult.Refused refused
            ? of.order().refused(refused.why(), of.source().back())
            : Optional.empty();
    return note.map(command -> commands.deployment(of.source().id(), command, meta))
        .orElseGet(() -> CompletableFuture.completedFuture(result));
  }
}
