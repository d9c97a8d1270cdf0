package io.skep.leader.nodework;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.CommandResult;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.move.MovePhase;
import io.skep.entity.move.MoveSpec;
import io.skep.entity.move.MoveSpec.Part;
import io.skep.entity.node.NodeCommand;
import io.skep.leader.nodework.NodeQuestions.Reply;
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
 * this class sends it to the nodes and records the outcome. A move proceeds in parts: groups of
 * volumes that move together. Not thread-safe.
 */
final class MoveWork {
  private static final Logger LOG = LoggerFactory.getLogger(MoveWork.class);
  private static final Principal PRINCIPAL = Principal.system("mover");
  private static final Duration ANSWER = Duration.ofSeconds(20);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Term term;
  private final NodeJob job;
  private final MoveId id;

  /** The log index of the move's last event. The fields below are reset when it changes. */
  private long version;

  private NodeQuestions nodes;
  private final List<Long> passes = new ArrayList<>();
  private @Nullable Instant failingSince;
  private String place = "";

  MoveWork(NodeJob job, MoveId id) {
    this.term = job.term();
    this.job = job;
    this.nodes = job.questions();
    this.id = id;
  }

  /** Runs until the move ends or this node stops being the leader. */
  void run() {
    for (MoveSteps steps = now(); steps != null; steps = now()) {
      if (steps.entry().index() != version) {
        version = steps.entry().index();
        nodes = job.questions();
        passes.clear();
        recovered();
        place = VolumeCargo.place(steps.name());
      }
      MoveStep step = tidied(steps).orElse(steps.next());
      while (step != null) {
        step = perform(steps, step);
      }
    }
    recovered();
  }

  /** Tries to set aside a moved part's old copy; on success, returns the step that records it. */
  private Optional<MoveStep> tidied(MoveSteps steps) {
    return steps
        .tidying()
        .filter(_ -> steps.move().phase() != MovePhase.TIDYING)
        .flatMap(
            step ->
                Optional.ofNullable(
                        nodes.ask(step.node(), setAside(steps, step.part()), ANSWER).answer())
                    .filter(done -> done.error().isEmpty())
                    .map(
                        done ->
                            MoveSteps.finish(
                                new MoveEvent.OldCopyKept(step.part(), done.setAside()))));
  }

  private AgentQuestion.SetVolumesAside setAside(MoveSteps steps, int number) {
    Part part = steps.move().spec().parts().get(number);
    return new AgentQuestion.SetVolumesAside(
        steps.name(number), version, part.volumes(), part.to().hostname());
  }

  private void recovered() {
    failingSince = null;
    job.progress().trouble(place, "");
  }

  private @Nullable MoveSteps now() {
    return job.isEnded() ? null : MoveSteps.of(job.view(), id).orElse(null);
  }

  /** Performs the step and returns the next; null if the next must be derived from the view. */
  private @Nullable MoveStep perform(MoveSteps steps, MoveStep step) {
    int part = steps.move().part();
    List<String> volumes = steps.move().present().volumes();
    return switch (step) {
      case MoveStep.Wait _ -> {
        job.awaitChange(PAUSE);
        yield null;
      }
      case MoveStep.Tell(MoveCommand command) -> sent(term.timed().move(id, command, meta()));
      case MoveStep.Drain(NodeCommand.UpdateNode update) ->
          sent(term.timed().node(steps.move().spec().from().id(), update, meta()));
      case MoveStep.Copy(boolean last) when last -> copy(steps, true);
      case MoveStep.Copy _ ->
          withoutImage(steps)
              .orElseGet(
                  () -> LivePasses.needsAnother(passes) ? copy(steps, false) : prepare(steps));
      case MoveStep.Adopt(NodeId node) ->
          order(
              steps,
              node,
              new AgentQuestion.AdoptVolumes(steps.name(), version, volumes),
              steps::moved);
      case MoveStep.SetAside(NodeId node, int moved) ->
          order(
              steps,
              node,
              setAside(steps, moved),
              names -> new MoveEvent.OldCopyKept(moved, names));
      case MoveStep.Discard(NodeId node) ->
          order(
              steps,
              node,
              new AgentQuestion.DiscardVolumes(steps.name(), version, unseen(steps)),
              kept -> new MoveEvent.CopyDiscarded(part, kept));
    };
  }

  /** Returns the volumes for which the source node does not confirm that it has files. */
  private List<String> unseen(MoveSteps steps) {
    List<String> volumes = steps.move().present().volumes();
    AgentAnswer.Surveyed source = survey(steps.move().spec().from().id(), volumes).answer();
    return steps.unseen(source == null ? null : source.survey());
  }

  private Meta meta() {
    return new Meta(term.clock().instant(), PRINCIPAL, Cause.event(version));
  }

  /** Awaits the command. If it was not stored, returns a wait, after which the step is redone. */
  private @Nullable MoveStep sent(CompletionStage<CommandResult> command) {
    return job.join(command) instanceof CommandResult.Done ? null : new MoveStep.Wait("");
  }

  /** Gets the tasks' images onto the target node; returns the failure step if one is missing. */
  private Optional<MoveStep> withoutImage(MoveSteps steps) {
    MoveSpec.Host to = steps.move().present().to();
    return steps.tasks().stream()
        .map(
            task ->
                new ImageSending(job, nodes)
                    .ensure(to.id(), task.serviceId(), task.spec(), () -> isDue(now())))
        .flatMap(Optional::stream)
        .findFirst()
        .map(lack -> failure(steps, to.hostname() + ": " + lack.why(), lack.lasting()));
  }

  private @Nullable MoveStep copy(MoveSteps steps, boolean last) {
    NodeId from = steps.move().spec().from().id();
    NodeId to = steps.move().present().to().id();
    Cargo cargo = new VolumeCargo(steps.name(), version, steps.move().present().volumes(), last);
    Transfers.Outcome outcome =
        new Transfers(job, nodes)
            .run(
                from,
                to,
                cargo,
                (done, total) -> {
                  job.progress().set(new TransferProgress.Line(from, to, cargo, done, total));
                  return isDue(now());
                });
    job.progress().end(to, cargo);
    if (!outcome.succeeded()) {
      return failure(steps, outcome.error(), outcome.failedOn() != null);
    }
    recovered();
    passes.add(outcome.sent());
    MoveSteps after = now();
    return last && after != null && isDue(after) ? after.verified() : null;
  }

  private boolean isDue(@Nullable MoveSteps steps) {
    return steps != null
        && steps.entry().index() == version
        && !(steps.next() instanceof MoveStep.Tell);
  }

  /** Checks that the tasks can run on the target node, before they stop on the source node. */
  private @Nullable MoveStep prepare(MoveSteps steps) {
    Part part = steps.move().present();
    Reply<AgentAnswer.Surveyed> source = survey(steps.move().spec().from().id(), part.volumes());
    Reply<AgentAnswer.Surveyed> target = survey(part.to().id(), part.volumes());
    MoveSteps after = now();
    if (after == null || !isDue(after)) {
      return null;
    }
    if (source.answer() == null) {
      return failure(steps, steps.move().spec().from().hostname() + ": " + source.error(), false);
    }
    if (target.answer() == null) {
      return failure(steps, part.to().hostname() + ": " + target.error(), false);
    }
    passes.clear(); // If the move has to wait, the data may change, so copy again.
    return after.copied(source.answer().survey(), target.answer().survey());
  }

  private MoveStep order(
      MoveSteps steps,
      NodeId node,
      AgentQuestion.Typed<AgentAnswer.VolumesChanged> order,
      Function<Map<String, String>, MoveEvent.Step> event) {
    Reply<AgentAnswer.VolumesChanged> reply = nodes.ask(node, order, ANSWER);
    AgentAnswer.VolumesChanged done = reply.answer();
    if (done != null && done.error().isEmpty()) {
      return MoveSteps.finish(event.apply(done.setAside()));
    }
    String error = done == null ? reply.error() : done.error();
    return failure(steps, new DisplayNames(steps.view()).node(node) + ": " + error, done != null);
  }

  private Reply<AgentAnswer.Surveyed> survey(NodeId node, List<String> volumes) {
    return nodes.ask(node, new AgentQuestion.SurveyVolumes(volumes, false), ANSWER);
  }

  private MoveStep failure(MoveSteps steps, String why, boolean lasting) {
    Instant now = term.clock().instant();
    if (failingSince == null) {
      // Include the time for which a node has already left requests unanswered.
      Duration silence =
          Collections.max(
              List.of(
                  nodes.silence(steps.move().spec().from().id()),
                  nodes.silence(steps.move().present().to().id())));
      failingSince = now.minus(silence);
      LOG.warn("move {}: {}", id, why);
    }
    job.progress().trouble(place, why);
    MoveSteps after = now();
    return after == null || !isDue(after)
        ? new MoveStep.Wait("")
        : steps.failed(why, lasting, Duration.between(failingSince, now));
  }
}
