package io.skep.agent;

import io.skep.agent.TaskMessage.Word;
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
 * @param migration where {@code skep migrate} keeps its data for a rollback to Docker Swarm
 */
record LeaderQuestions(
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
    Path migration) {

  void answer(AgentMessage.Ask ask) {
    CompletableFuture<AgentAnswer> answering =
        switch (ask.question()) {
          case AgentQuestion.ReadOutput wanted -> tasks.output(wanted);
          case AgentQuestion.PullImage wanted -> tasks.pullAhead(wanted);
          case AgentQuestion.AboutMove order when moves != null -> moves.answer(order);
          case AgentQuestion.FindImages asked -> steps.sentImages().answer(asked);
          case AgentQuestion.AskRegistry asked -> steps.sentImages().answer(asked);
          case AgentQuestion.KeepImage order -> steps.sentImages().answer(order);
          case AgentQuestion.MountVolume asked -> mount(asked);
          case AgentQuestion.UnmountVolume asked -> calls.free(() -> volumes.unmount(asked, node));
          case AgentQuestion.ReadUsage asked -> calls.free(() -> usage.answer(asked));
          case AgentQuestion.ReadLoad _ -> calls.free(host::load);
          case AgentQuestion.ReadInventory asked -> steps.inventory(asked.query(), node);
          case AgentQuestion.CheckVolumes asked when moves != null ->
              moves.keepAdopted(asked.volumes()).thenCompose(_ -> steps.check(asked));
          case AgentQuestion.FinishMigration _ -> calls.free(this::finishMigration);
          case AgentQuestion.ChangeContainer order -> steps.change(order);
          case AgentQuestion.Transfer order -> transfers.answer(order);
          case AgentQuestion.CancelTransfer order -> calls.free(() -> transfers.cancel(order));
          case null, default -> calls.free(() -> networks.answer(ask.question()));
        };
    var _ =
        answering
            .exceptionally(failure -> new AgentAnswer.Unable(words(failure)))
            .thenAccept(
                answer -> ask.replyTo().tell(new DispatcherMessage.Answer(ask.id(), answer)));
  }

  private AgentAnswer finishMigration() {
    try {
      Directories.delete(migration);
      return new AgentAnswer.Done();
    } catch (IOException e) {
      return new AgentAnswer.Unable(e.toString());
    }
  }

  private static String words(Throwable failure) {
    return failure instanceof EngineException engine ? engine.words() : String.valueOf(failure);
  }

  private CompletableFuture<AgentAnswer> mount(AgentQuestion.MountVolume asked) {
    return calls.free(
        () -> {
          AgentAnswer answer = volumes.mount(asked);
          // Wake the tasks that wait for this volume.
          asked.tasks().forEach(task -> agent.tell(new AgentEvent.Happened(task, Word.LOOK)));
          return answer;
        });
  }
}
