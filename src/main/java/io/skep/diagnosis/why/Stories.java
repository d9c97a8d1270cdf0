package io.skep.diagnosis.why;

import io.skep.audit.history.CauseReport;
import io.skep.audit.history.ContainerEnd;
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

/** Builds the answers of {@code skep why}: history, health and remedies. Reads from disk. */
public record Stories(Inquiry inquiry) {
  /** Diagnoses an object, given the visible, non-empty part of {@link CauseChain#chain}. */
  public Story of(NamedObject object, List<LoggedEvent> chain) {
    String id = object.id();
    return switch (object.kind()) {
      case SERVICE -> ofService(new ServiceId(id), chain);
      case NODE -> ofNode(ofEvent(chain), new NodeId(id));
      case VOLUME -> ofVolume(ofEvent(chain), new VolumeId(id));
      case DEPLOYMENT -> new DeploymentStory(inquiry).of(ofEvent(chain), new DeploymentId(id));
      default -> ofEvent(chain);
    };
  }

  /** Diagnoses the first event of a cause chain. */
  public Story ofEvent(List<LoggedEvent> chain) {
    CauseReport causes =
        CauseReport.of(inquiry.view(), chain, inquiry.before(chain), inquiry.masking());
    Story story = withDetails(causes, chain, Optional.empty());
    TaskId id = new TaskId(chain.getFirst().id());
    return inquiry
        .task(id)
        .filter(_ -> chain.getFirst().kind() == EntityKind.TASK)
        .filter(task -> inquiry.service(task.serviceId()).isPresent())
        .map(task -> ofTask(story, id, task))
        .orElse(story);
  }

  private Story withDetails(
      CauseReport causes, List<LoggedEvent> chain, Optional<ServiceId> service) {
    CauseReport ended =
        ContainerEnd.addTo(
            causes, inquiry.view(), chain, inquiry.before(chain), inquiry.history()::eventsOf);
    return new Story(
        WaitReport.addTo(ended, inquiry.view(), chain.getFirst(), service, inquiry.now()),
        chain,
        null,
        List.of());
  }

  /** Uses the slot's fault, because the current task of a crash loop has no error yet. */
  private Story ofTask(Story story, TaskId id, Task task) {
    ServiceRemedies remedies = new ServiceRemedies(inquiry, task.serviceId());
    String own = story.report().reason();
    return ServiceHealth.faultOfSlot(inquiry.view(), task.serviceId(), id, inquiry.now())
        .map(
            fault ->
                story
                    .saying(
                        story.report().state(),
                        fault.reason()
                            + (fault.reason().contains(own) || task.lacksNode() ? "" : "; " + own))
                    .judged(fault)
                    .advising(remedies.of(fault)))
        .orElseGet(() -> own.isEmpty() ? story : story.advising(remedies.ofTask(id, task)));
  }

  Story ofService(ServiceId id, List<LoggedEvent> chain) {
    SwarmView view = inquiry.view();
    CauseReport causes =
        CauseReport.ofService(view, chain, inquiry.before(chain), inquiry.masking());
    if (inquiry.service(id).isEmpty()) {
      return withDetails(causes, chain, Optional.empty());
    }
    HealthVerdict verdict = inquiry.verdict(id);
    // Keep the report's reason: it names a missing task, while these verdicts only count.
    boolean onlyCounts = Set.of("running", "starting").contains(verdict.code());
    Story story =
        withDetails(
            onlyCounts
                ? causes
                : new CauseReport(causes.subject(), "", verdict.reason(), causes.because()),
            chain,
            Optional.of(id));
    String image =
        ImageWait.of(view, id)
            .map(wait -> "; waiting for its nodes to get the image " + wait.image().tag())
            .orElse("");
    return story
        .saying("", story.report().reason() + image)
        .judged(verdict)
        .advising(new ServiceRemedies(inquiry, id).of(verdict));
  }

  private Story ofNode(Story story, NodeId id) {
    Node node = inquiry.node(id).orElse(null);
    if (node == null) {
      return story;
    }
    long tasks =
        inquiry.view().tasksOn(id).stream()
            .flatMap(each -> inquiry.task(each).stream())
            .filter(
                task -> !task.state().isTerminal() && inquiry.service(task.serviceId()).isPresent())
            .count();
    HealthVerdict verdict = HealthVerdict.ofNode(node, tasks);
    String own = story.report().reason();
    return story
        .saying(
            story.report().state(),
            own.isEmpty() && verdict.state() != HealthVerdict.State.HEALTHY
                ? verdict.reason()
                : own)
        .judged(verdict)
        .advising(NodeRemedies.of(inquiry.view(), id, node));
  }

  private Story ofVolume(Story story, VolumeId id) {
    VolumeState state =
        inquiry.view().shared().volumes().get(id).map(VolumeState::of).orElse(VolumeState.REMOVED);
    List<String> problems = VolumeWaits.problems(inquiry.view(), id);
    return story
        .saying(state.toString(), String.join("; ", problems))
        .advising(VolumeRemedies.of(inquiry, id));
  }
}
