package io.skep.agent;

import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
import io.skep.agent.move.VolumeMoves;
import io.skep.agent.task.AgentEvent;
import io.skep.agent.task.TaskControllers;
import io.skep.agent.task.TaskMessage.Signal;
import io.skep.agent.task.TaskSteps;
import io.skep.external.files.Directories;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.DispatcherMessage;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Routes each request from the leader to the part of this node's agent that handles it, and sends
 * the response. Used by the agent only. A move relocates local volumes to another node.
 */
record LeaderRequestRouter(
    AgentParts parts,
    ActorRef<AgentMessage> agent,
    EngineCalls calls,
    TaskControllers tasks,
    TaskSteps steps) {

  void handle(AgentMessage.Ask message) {
    VolumeMoves moves = parts.volumeMoves();
    CompletableFuture<AgentAnswer> response =
        switch (message.question()) {
          case AgentQuestion.ReadOutput request -> tasks.lastOutput(request);
          case AgentQuestion.PullImage request -> tasks.prePull(request);
          case AgentQuestion.AboutMove request when moves != null -> moves.answer(request);
          case AgentQuestion.FindImages request -> steps.awaitedImages().answer(request);
          // Asks whether this node could pull an image.
          case AgentQuestion.AskRegistry request -> steps.awaitedImages().answer(request);
          // Protects an image that was sent by another node against removal.
          case AgentQuestion.KeepImage request -> steps.awaitedImages().answer(request);
          case AgentQuestion.MountVolume request -> mount(request);
          case AgentQuestion.UnmountVolume request ->
              calls.runWithoutTimeout(() -> parts.volumes().unmount(request, parts.node()));
          case AgentQuestion.ReadUsage request ->
              calls.runWithoutTimeout(() -> parts.usageSampler().usageReport(request));
          case AgentQuestion.ReadLoad _ -> calls.runWithoutTimeout(parts.hostCheck()::measureLoad);
          case AgentQuestion.ReadInventory request ->
              steps.queryInventory(request.query(), parts.node());
          case AgentQuestion.CheckVolumes request when moves != null ->
              moves
                  .protectFromPrune(request.volumes())
                  .thenCompose(_ -> steps.checkVolumes(request));
          // Deletes the files that were kept for a return to Docker Swarm.
          case AgentQuestion.FinishMigration _ -> calls.runWithoutTimeout(this::finishMigration);
          case AgentQuestion.ChangeContainer request -> steps.changeContainer(request);
          case AgentQuestion.Transfer request -> parts.transfers().answer(request);
          case AgentQuestion.CancelTransfer request ->
              calls.runWithoutTimeout(() -> parts.transfers().cancel(request));
          case null, default ->
              calls.runWithoutTimeout(() -> parts.networks().answer(message.question()));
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
      Directories.delete(parts.migrationDir());
      return new AgentAnswer.Done();
    } catch (IOException e) {
      return new AgentAnswer.Unable(e.toString());
    }
  }

  private static String errorMessage(Throwable failure) {
    return failure instanceof EngineException engine ? engine.message() : String.valueOf(failure);
  }

  private CompletableFuture<AgentAnswer> mount(AgentQuestion.MountVolume request) {
    return calls.runWithoutTimeout(
        () -> {
          AgentAnswer answer = parts.volumes().mount(request);
          // Wake the tasks that wait for this volume.
          request
              .tasks()
              .forEach(task -> agent.tell(new AgentEvent.ContainerChanged(task, Signal.INSPECT)));
          return answer;
        });
  }
}
