package io.skep.diagnosis.why;

import io.skep.audit.history.CauseReport;
import io.skep.audit.history.ContainerExitCause;
import io.skep.audit.history.NamedObject;
import io.skep.audit.history.WaitReport;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.diagnosis.verdict.VolumeState;
import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.orchestrator.ImageWait;
import io.skep.orchestrator.volume.VolumeWaits;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds the answers of {@code skep why}: history, health and suggested fixes. Reads from disk. */
public record Diagnostician(WhyContext context) {
  /** Diagnoses an object, given the non-empty part of its cause chain that the client may see. */
  public Diagnosis of(NamedObject object, List<LoggedEvent> chain) {
    String id = object.id();
    return switch (object.kind()) {
      case SERVICE -> ofService(new ServiceId(id), chain);
      case NODE -> ofNode(ofEvent(chain), new NodeId(id));
      case VOLUME -> ofVolume(ofEvent(chain), new VolumeId(id));
      case DEPLOYMENT -> new DeploymentDiagnosis(context).of(ofEvent(chain), new DeploymentId(id));
      default -> ofEvent(chain);
    };
  }

  /** Diagnoses the first event of a cause chain, in which each event is followed by its cause. */
  public Diagnosis ofEvent(List<LoggedEvent> chain) {
    CauseReport causes =
        CauseReport.of(context.view(), chain, context.viewsBefore(chain), context.masking());
    Diagnosis diagnosis = withDetails(causes, chain, Optional.empty());
    TaskId id = new TaskId(chain.getFirst().id());
    return context
        .task(id)
        .filter(_ -> chain.getFirst().kind() == EntityKind.TASK)
        .filter(task -> context.readableService(task.serviceId()).isPresent())
        .map(task -> ofTask(diagnosis, id, task))
        .orElse(diagnosis);
  }

  private Diagnosis withDetails(
      CauseReport causes, List<LoggedEvent> chain, Optional<ServiceId> service) {
    CauseReport withExit =
        ContainerExitCause.addTo(
            causes, context.view(), chain, context.viewsBefore(chain), context.history()::eventsOf);
    return new Diagnosis(
        WaitReport.addTo(withExit, context.view(), chain.getFirst(), service, context.now()),
        chain,
        null,
        List.of());
  }

  /** Uses the health of the task's replica, as a crash loop's current task has no error yet. */
  private Diagnosis ofTask(Diagnosis diagnosis, TaskId id, Task task) {
    ServiceRemedies remedies = new ServiceRemedies(context, task.serviceId());
    String reason = diagnosis.report().reason();
    return ServiceHealth.faultOfSlot(context.view(), task.serviceId(), id, context.now())
        .map(
            fault ->
                diagnosis
                    .withSummary(
                        diagnosis.report().state(),
                        fault.reason()
                            + (fault.reason().contains(reason) || task.failedToSchedule()
                                ? ""
                                : "; " + reason))
                    .withHealth(fault)
                    .withCommands(remedies.forVerdict(fault)))
        .orElseGet(
            () ->
                reason.isEmpty() ? diagnosis : diagnosis.withCommands(remedies.forTask(id, task)));
  }

  Diagnosis ofService(ServiceId id, List<LoggedEvent> chain) {
    SwarmView view = context.view();
    CauseReport causes =
        CauseReport.ofService(view, chain, context.viewsBefore(chain), context.masking());
    if (context.readableService(id).isEmpty()) {
      return withDetails(causes, chain, Optional.empty());
    }
    HealthVerdict verdict = context.verdict(id);
    // These verdicts only count tasks, so keep the report's reason, which names a missing task.
    boolean onlyCounts = Set.of("running", "starting").contains(verdict.code());
    Diagnosis diagnosis =
        withDetails(
            onlyCounts
                ? causes
                : new CauseReport(causes.subject(), "", verdict.reason(), causes.causes()),
            chain,
            Optional.of(id));
    String image =
        ImageWait.of(view, id)
            .map(wait -> "; waiting for its nodes to get the image " + wait.image().tag())
            .orElse("");
    return diagnosis
        .withSummary("", diagnosis.report().reason() + image)
        .withHealth(verdict)
        .withCommands(new ServiceRemedies(context, id).forVerdict(verdict));
  }

  private Diagnosis ofNode(Diagnosis diagnosis, NodeId id) {
    Node node = context.readableNode(id).orElse(null);
    if (node == null) {
      return diagnosis;
    }
    long tasks =
        context.view().tasksOn(id).stream()
            .flatMap(each -> context.task(each).stream())
            .filter(
                task ->
                    !task.state().isTerminal()
                        && context.readableService(task.serviceId()).isPresent())
            .count();
    HealthVerdict verdict = HealthVerdict.ofNode(node, tasks);
    String reason = diagnosis.report().reason();
    return diagnosis
        .withSummary(
            diagnosis.report().state(),
            reason.isEmpty() && verdict.state() != HealthVerdict.State.HEALTHY
                ? verdict.reason()
                : reason)
        .withHealth(verdict)
        .withCommands(NodeRemedies.of(context.view(), id, node));
  }

  private Diagnosis ofVolume(Diagnosis diagnosis, VolumeId id) {
    VolumeState state =
        context.view().shared().volumes().get(id).map(VolumeState::of).orElse(VolumeState.REMOVED);
    List<String> problems = VolumeWaits.problems(context.view(), id);
    return diagnosis
        .withSummary(state.toString(), String.join("; ", problems))
        .withCommands(VolumeRemedies.of(context, id));
  }
}
