package io.skep.leader.nodework;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.CommandResult;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.move.MovePhase;
import io.skep.entity.move.MoveSpec;
import io.skep.entity.move.MoveSpec.Part;
import io.skep.entity.node.NodeCommand;
import io.skep.leader.nodework.NodeClient.Reply;
import io.skep.leader.term.Term;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.orchestrator.move.LivePasses;
import io.skep.orchestrator.move.MoveStep;
import io.skep.orchestrator.move.MoveSteps;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.Cargo;
import io.skep.protocol.TransferProgress;
import io.skep.protocol.VolumeCargo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes one move of local volumes from one node to others. {@link MoveSteps} decides each step;
 * this class sends it to the nodes and records the outcome. A move proceeds in <i>parts</i>: groups
 * of volumes that move together. A part is copied in passes, like runs of rsync: <i>live</i> ones
 * while its tasks run, and a final one. Then the target <i>adopts</i> the copies (gives them the
 * volumes' names), and the source <i>sets aside</i> the originals (renames them to backups), which
 * {@code OldCopyKept} records. A <i>survey</i> is a node's report on volumes. Not thread-safe.
 */
final class MoveWork {
  private static final Logger LOG = LoggerFactory.getLogger(MoveWork.class);
  private static final Principal PRINCIPAL = Principal.system("mover");
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(1);

  private final Term term; // the leader's context: its clock, and where to send commands
  private final NodeJob job;
  private final MoveId id;

  /** The log index of the move's last event. The fields below are reset when it changes. */
  private long lastEventIndex;

  private NodeClient nodes;
  private final List<Long> bytesPerPass = new ArrayList<>();
  private @Nullable Instant failingSince;
  private String progressKey = ""; // under which the current part's progress is reported

  MoveWork(NodeJob job, MoveId id) {
    this.term = job.term();
    this.job = job;
    this.nodes = job.newClient();
    this.id = id;
  }

  /** Runs until the move ends or this node stops being the leader. */
  void run() {
    for (MoveSteps steps = currentSteps(); steps != null; steps = currentSteps()) {
      if (steps.versionedMove().index() != lastEventIndex) {
        lastEventIndex = steps.versionedMove().index();
        nodes = job.newClient();
        bytesPerPass.clear();
        clearFailure();
        progressKey = VolumeCargo.destination(steps.currentPartName());
      }
      MoveStep step = trySetAside(steps).orElse(steps.next());
      while (step != null) {
        step = perform(steps, step);
      }
    }
    clearFailure();
  }

  /** Sets a moved part's originals aside early; on success, returns the step that records it. */
  private Optional<MoveStep> trySetAside(MoveSteps steps) {
    return steps
        .cleanupStep()
        .filter(_ -> steps.move().phase() != MovePhase.TIDYING) // the last phase does it anyway
        .flatMap(
            step ->
                Optional.ofNullable(
                        nodes
                            .ask(step.node(), setAsideRequest(steps, step.part()), REPLY_TIMEOUT)
                            .answer())
                    .filter(done -> done.error().isEmpty())
                    .map(
                        done ->
                            MoveSteps.finishPhase(
                                new MoveEvent.OldCopyKept(step.part(), done.setAside()))));
  }

  private AgentQuestion.SetVolumesAside setAsideRequest(MoveSteps steps, int partIndex) {
    Part part = steps.move().spec().parts().get(partIndex);
    return new AgentQuestion.SetVolumesAside(
        steps.partName(partIndex), lastEventIndex, part.volumes(), part.to().hostname());
  }

  private void clearFailure() {
    failingSince = null;
    job.progress().setProblem(progressKey, "");
  }

  private @Nullable MoveSteps currentSteps() {
    return job.isStopped() ? null : MoveSteps.of(job.view(), id).orElse(null);
  }

  /** Performs the step and returns the next; null if the swarm state must decide the next. */
  private @Nullable MoveStep perform(MoveSteps steps, MoveStep step) {
    int part = steps.move().part();
    List<String> volumes = steps.move().currentPart().volumes();
    return switch (step) {
      case MoveStep.Wait _ -> {
        job.awaitChange(WAIT_TIMEOUT);
        yield null;
      }
      case MoveStep.SendCommand(MoveCommand command) ->
          awaitCommand(term.commandsWithTimeout().move(id, command, meta()));
      case MoveStep.Drain(NodeCommand.UpdateNode update) ->
          awaitCommand(
              term.commandsWithTimeout().node(steps.move().spec().from().id(), update, meta()));
      case MoveStep.Copy(boolean finalPass) when finalPass -> copy(steps, true);
      case MoveStep.Copy _ ->
          ensureImages(steps)
              .orElseGet(
                  () ->
                      LivePasses.needsAnother(bytesPerPass)
                          ? copy(steps, false)
                          : checkBeforeStop(steps));
      case MoveStep.RenameCopies(NodeId node) ->
          request(
              steps,
              node,
              new AgentQuestion.AdoptVolumes(steps.currentPartName(), lastEventIndex, volumes),
              steps::movedEvent);
      case MoveStep.RenameOldCopies(NodeId node, int moved) ->
          request(
              steps,
              node,
              setAsideRequest(steps, moved),
              names -> new MoveEvent.OldCopyKept(moved, names));
      case MoveStep.DeleteCopies(NodeId node) ->
          request(
              steps,
              node,
              new AgentQuestion.DiscardVolumes(
                  steps.currentPartName(), lastEventIndex, copiesToKeep(steps)),
              kept -> new MoveEvent.CopyDiscarded(part, kept));
    };
  }

  /** Returns the volumes whose copies must survive an abort, as the source may lack their data. */
  private List<String> copiesToKeep(MoveSteps steps) {
    List<String> volumes = steps.move().currentPart().volumes();
    AgentAnswer.Surveyed source = survey(steps.move().spec().from().id(), volumes).answer();
    return steps.copiesToKeep(source == null ? null : source.survey());
  }

  private Meta meta() {
    return new Meta(term.clock().instant(), PRINCIPAL, Cause.event(lastEventIndex));
  }

  /** Awaits the command. If it was not stored, returns a wait, after which the step is redone. */
  private @Nullable MoveStep awaitCommand(CompletionStage<CommandResult> command) {
    return job.join(command) instanceof CommandResult.Done ? null : new MoveStep.Wait("");
  }

  /**
   * Pulls or copies the tasks' images to the target; returns the failure step if one is missing.
   */
  private Optional<MoveStep> ensureImages(MoveSteps steps) {
    MoveSpec.Host to = steps.move().currentPart().to();
    return steps.movingTasks().stream()
        .map(
            task ->
                new ImageDistributor(job, nodes)
                    .ensure(
                        to.id(), task.serviceId(), task.spec(), () -> isCurrent(currentSteps())))
        .flatMap(Optional::stream)
        .findFirst()
        .map(
            missing ->
                onFailure(steps, to.hostname() + ": " + missing.reason(), missing.permanent()));
  }

  private @Nullable MoveStep copy(MoveSteps steps, boolean finalPass) {
    NodeId from = steps.move().spec().from().id();
    NodeId to = steps.move().currentPart().to().id();
    Cargo cargo = // what the transfer carries
        new VolumeCargo(
            steps.currentPartName(),
            lastEventIndex,
            steps.move().currentPart().volumes(),
            finalPass);
    Transfers.Outcome outcome =
        new Transfers(job, nodes)
            .run(
                from,
                to,
                cargo,
                (done, total) -> {
                  job.progress()
                      .update(new TransferProgress.Progress(from, to, cargo, done, total));
                  return isCurrent(currentSteps());
                });
    job.progress().end(to, cargo);
    if (!outcome.succeeded()) {
      // Permanent if a node failed to read or write; a failed connection is retried.
      return onFailure(steps, outcome.error(), outcome.failedOn() != null);
    }
    clearFailure();
    bytesPerPass.add(outcome.sent());
    MoveSteps latest = currentSteps();
    return finalPass && latest != null && isCurrent(latest) ? latest.afterFinalCopy() : null;
  }

  /** Whether work may go on: the move has no new event, and no command such as an abort is due. */
  private boolean isCurrent(@Nullable MoveSteps steps) {
    return steps != null
        && steps.versionedMove().index() == lastEventIndex
        && !(steps.next() instanceof MoveStep.SendCommand);
  }

  /** Checks that the tasks can run on the target node, before they stop on the source node. */
  private @Nullable MoveStep checkBeforeStop(MoveSteps steps) {
    Part part = steps.move().currentPart();
    Reply<AgentAnswer.Surveyed> source = survey(steps.move().spec().from().id(), part.volumes());
    Reply<AgentAnswer.Surveyed> target = survey(part.to().id(), part.volumes());
    MoveSteps latest = currentSteps();
    if (latest == null || !isCurrent(latest)) {
      return null;
    }
    if (source.answer() == null) {
      return onFailure(steps, steps.move().spec().from().hostname() + ": " + source.error(), false);
    }
    if (target.answer() == null) {
      return onFailure(steps, part.to().hostname() + ": " + target.error(), false);
    }
    bytesPerPass.clear(); // If the move has to wait, the data may change, so copy again.
    return latest.afterLiveCopy(source.answer().survey(), target.answer().survey());
  }

  private MoveStep request(
      MoveSteps steps,
      NodeId node,
      AgentQuestion.Typed<AgentAnswer.VolumesChanged> question,
      Function<Map<String, String>, MoveEvent.Step> event) {
    Reply<AgentAnswer.VolumesChanged> reply = nodes.ask(node, question, REPLY_TIMEOUT);
    AgentAnswer.VolumesChanged done = reply.answer();
    if (done != null && done.error().isEmpty()) {
      return MoveSteps.finishPhase(event.apply(done.setAside()));
    }
    String error = done == null ? reply.error() : done.error();
    return onFailure(steps, new DisplayNames(steps.view()).node(node) + ": " + error, done != null);
  }

  private Reply<AgentAnswer.Surveyed> survey(NodeId node, List<String> volumes) {
    return nodes.ask(node, new AgentQuestion.SurveyVolumes(volumes, false), REPLY_TIMEOUT);
  }

  private MoveStep onFailure(MoveSteps steps, String reason, boolean permanent) {
    Instant now = term.clock().instant();
    if (failingSince == null) {
      // Include the time for which a node has already left requests unanswered.
      Duration silence =
          Collections.max(
              List.of(
                  nodes.silentFor(steps.move().spec().from().id()),
                  nodes.silentFor(steps.move().currentPart().to().id())));
      failingSince = now.minus(silence);
      LOG.warn("move {}: {}", id, reason);
    }
    job.progress().setProblem(progressKey, reason);
    MoveSteps latest = currentSteps();
    return latest == null || !isCurrent(latest)
        ? new MoveStep.Wait("")
        : steps.afterFailure(reason, permanent, Duration.between(failingSince, now));
  }
}
