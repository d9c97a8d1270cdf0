package io.skep.agent;

import io.skep.agent.TaskMessage.Signal;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
import io.skep.agent.move.VolumeMoves;
import io.skep.agent.transfer.NodeTransfers;
import io.skep.agent.usage.UsageSampler;
import io.skep.agent.volume.NodeVolumes;
import io.skep.files.Directories;
import io.skep.model.NodeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.DispatcherMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Routes each request from the leader to the part of the agent that handles it, and sends the
 * response. Used by the agent only.
 *
 * @param moves null if no local volume can be moved to or from this node
 * @param migrationDir where {@code skep migrate} keeps its data for a rollback to Docker Swarm
 */
record LeaderRequestRouter(
    NodeId node,
    ActorRef<AgentMessage> agent,
    EngineCalls calls,
    TaskControllers tasks,
    TaskSteps steps,
    NodeVolumes volumes,
    NodeTransfers transfers,
    @Nullable VolumeMoves moves,
    UsageSampler usage,
    HostCheck host,
    ContainerNetworks networks,
    Path migrationDir) {

  void handle(AgentMessage.Ask message) {
    CompletableFuture<AgentAnswer> response =
        switch (message.question()) {
          case AgentQuestion.ReadOutput request -> tasks.lastOutput(request);
          case AgentQuestion.PullImage request -> tasks.prePull(request);
          case AgentQuestion.AboutMove request when moves != null -> moves.answer(request);
          case AgentQuestion.FindImages request -> steps.awaitedImages().answer(request);
          case AgentQuestion.AskRegistry request -> steps.awaitedImages().answer(request);
          case AgentQuestion.KeepImage request -> steps.awaitedImages().answer(request);
          case AgentQuestion.MountVolume request -> mount(request);
          case AgentQuestion.UnmountVolume request ->
              calls.runUnbounded(() -> volumes.unmount(request, node));
          case AgentQuestion.ReadUsage request -> calls.runUnbounded(() -> usage.answer(request));
          case AgentQuestion.ReadLoad _ -> calls.runUnbounded(host::measureLoad);
          case AgentQuestion.ReadInventory request -> steps.inventory(request.query(), node);
          case AgentQuestion.CheckVolumes request when moves != null ->
              moves
                  .protectFromPrune(request.volumes())
                  .thenCompose(_ -> steps.checkVolumes(request));
          case AgentQuestion.FinishMigration _ -> calls.runUnbounded(this::finishMigration);
          case AgentQuestion.ChangeContainer request -> steps.changeContainer(request);
          case AgentQuestion.Transfer request -> transfers.answer(request);
          case AgentQuestion.CancelTransfer request ->
              calls.runUnbounded(() -> transfers.cancel(request));
          case null, default -> calls.runUnbounded(() -> networks.answer(message.question()));
        };
    var _ =
        response
            .exceptionally(failure -> new AgentAnswer.Unable(errorMessage(failure)))
            .thenAccept(
                answer ->
                    message.replyTo().tell(new DispatcherMessage.Answer(message.id(), answer)));
  }

  private AgentAnswer finishMigration() {
    try {
      Directories.delete(migrationDir);
      return new AgentAnswer.Done();
    } catch (IOException e) {
      return new AgentAnswer.Unable(e.toString());
    }
  }

  private static String errorMessage(Throwable failure) {
    return failure instanceof EngineException engine ? engine.message() : String.valueOf(failure);
  }

  private CompletableFuture<AgentAnswer> mount(AgentQuestion.MountVolume request) {
    return calls.runUnbounded(
        () -> {
          AgentAnswer answer = volumes.mount(request);
          // Wake the tasks that wait for this volume.
          request
              .tasks()
              .forEach(task -> agent.tell(new AgentEvent.ContainerChanged(task, Signal.INSPECT)));
          return answer;
        });
  }
}
