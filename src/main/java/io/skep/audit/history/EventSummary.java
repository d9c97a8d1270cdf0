package io.skep.audit.history;

import static io.skep.audit.history.ConditionSummary.describeConditions;
import static io.skep.audit.history.ConditionSummary.newMessages;

import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.config.ConfigEvent;
import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.request.RequestServed;
import io.skep.entity.retention.HistoryArchived;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.retention.StateRecorded;
import io.skep.entity.secret.SecretEvent;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.subscription.SubscriptionEvent;
import io.skep.entity.task.OneOffTasks;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.task.TaskOutcome;
import io.skep.entity.volume.VolumeEvent;
import io.skep.journal.TermOpened;
import io.skep.model.ConfigId;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.model.EventPlace;
import io.skep.model.LeftData;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.display.PlainText;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A one-line summary of an event for users, with names instead of ids.
 *
 * @param actor who caused the event
 * @param subject the object, such as {@code node m1}
 * @param action such as {@code updated}; empty if the object changed on its own
 * @param detail the change, such as {@code ready -> down (silent for 3.1 s)}; may be empty
 * @param differences the spec changes that {@code detail} lists, with their complete values
 */
public record EventSummary(
    String actor, String subject, String action, String detail, List<Difference> differences) {
  private static final String SERVICE_PREFIX = "service ";
  private static final String REFUSED = "refused";

  /** Escapes control characters, so that user-supplied text stays on one line. */
  public EventSummary {
    actor = PlainText.line(actor);
    subject = PlainText.line(subject);
    detail = PlainText.line(detail);
    differences = List.copyOf(differences);
  }

  public EventSummary(String actor, String subject, String action, String detail) {
    this(actor, subject, action, detail, List.of());
  }

  /** Summarizes an event, given the swarm's state before it. Masks credentials. */
  public static EventSummary of(SwarmView before, LoggedEvent logged) {
    return of(before, logged, SecretMasking.ON);
  }

  public static EventSummary of(SwarmView before, LoggedEvent logged, SecretMasking masking) {
    EventSummary summary = of(before, logged, Differences.of(masking, before));
    String detail =
        summary.differences.isEmpty() ? masking.maskText(summary.detail) : summary.detail;
    String approver = logged.recorded().meta().approver();
    return new EventSummary(
            summary.actor, summary.subject, summary.action, detail, summary.differences)
        .withReason(DeploymentSummary.causingDeployment(logged.recorded().meta()))
        .withReason(approver == null ? "" : "approved by " + approver);
  }

  private static EventSummary of(SwarmView before, LoggedEvent logged, Differences differ) {
    SwarmView after = before.apply(logged);
    String actor = new DisplayNames(after).principal(logged.recorded().meta().principal());
    boolean lacksEarlierEvents = logged.place() == EventPlace.DETACHED; // moved to an archive
    return switch (logged.recorded().event()) {
      case NodeEvent _, ServiceEvent _, ClusterEvent _, VolumeEvent _, SecretEvent _, ConfigEvent _
          when lacksEarlierEvents ->
          StandaloneSummary.of(actor, after, logged);
      case NodeEvent event -> node(actor, before, after, new NodeId(logged.id()), event, differ);
      case ServiceEvent event ->
          service(actor, before, after, new ServiceId(logged.id()), event, differ)
              .withReason(automationReason(logged.recorded().meta()));
      case TaskEvent event -> task(actor, before, after, new TaskId(logged.id()), event);
      case CommandRefused event ->
          new EventSummary(
              actor,
              event.kind() + " " + event.target(),
              REFUSED,
              event.reason()
                  + (event.repeated() == null
                      ? ""
                      : ", " + event.repeated() + (event.repeated() == 1 ? " time" : " times")));
      case ContainerEntered event -> // an exec, attach, copy or kill
          RequestSummary.of(
              actor, new DisplayNames(after), logged.recorded().meta(), event, differ.masking());
      case RequestServed event ->
          RequestSummary.of(actor, new DisplayNames(after), logged.recorded().meta(), event);
      case AccessEvent event -> {
        List<Difference> rules = PolicyDifferences.between(before.policy(), after.policy());
        yield rules.isEmpty()
            ? new EventSummary(actor, "access", actionOf(logged), AccessSummary.detail(event))
            : withDifferences(actor, "access", actionOf(logged), rules, "");
      }
      case EmptiedEvent event -> // erased by history retention
          new EventSummary(
              actor, subjectOf(before, after, logged), "removed the event's content", "");
      case HistoryRemoved event ->
          new EventSummary(
              actor, "swarm", "", "history is complete from event " + event.index() + " on");
      case StateRecorded event ->
          new EventSummary(actor, "swarm", "", "recorded its state after event " + event.index());
      case HistoryArchived event ->
          new EventSummary(
              actor, "swarm", "", "events up to " + event.index() + " are in the archive");
      case TermOpened event -> {
        String leader = new DisplayNames(after).node(new NodeId(event.node()));
        yield new EventSummary(actor, "swarm", "", leader + " leads (term " + event.term() + ")");
      }
      case DeploymentEvent event -> DeploymentSummary.of(actor, after, logged.id(), event);
      case MoveEvent event -> MoveSummary.of(actor, after, logged.id(), event);
      case DataEvent event -> DataSummary.of(actor, event);
      case VolumeEvent event ->
          VolumeSummary.of(
              actor, subjectOf(before, after, logged), before, new VolumeId(logged.id()), event);
      case ClusterEvent event -> SwarmSummary.of(actor, before, logged, event, differ);
      case SecretEvent.SecretUpdated it -> {
        var old = before.shared().secrets().get(new SecretId(logged.id()));
        yield labelUpdate(actor, subjectOf(before, after, logged), old, it.spec(), differ);
      }
      case ConfigEvent.ConfigUpdated it -> {
        var old = before.shared().configs().get(new ConfigId(logged.id()));
        yield labelUpdate(actor, subjectOf(before, after, logged), old, it.spec(), differ);
      }
      case SubscriptionEvent event ->
          new EventSummary(
              actor, subjectOf(before, after, logged), actionOf(logged), detail(event));
      default -> new EventSummary(actor, subjectOf(before, after, logged), actionOf(logged), "");
    };
  }

  static EventSummary withDifferences(
      String actor, String subject, String action, List<Difference> differences, String suffix) {
    return new EventSummary(
        actor, subject, action, Difference.summary(differences) + suffix, differences);
  }

  private static EventSummary labelUpdate(
      String actor,
      String subject,
      @Nullable Versioned<SealedPayload> old,
      PayloadSpec spec,
      Differences differ) {
    return old == null
        ? new EventSummary(actor, subject, "updated", "")
        : withDifferences(actor, subject, "updated", differ.between(old.value().spec(), spec), "");
  }

  /** Returns why automation changed a service; "" if a user, deployment or event caused it. */
  private static String automationReason(Meta meta) {
    return meta.principal().kind().equals("system") // the cause is "command:ID REASON"
            && meta.cause().requestId().isPresent()
            && DeploymentCause.of(meta.cause()).isEmpty()
        ? meta.cause().value().replaceFirst("^\\S+ ", "")
        : "";
  }

  /** Returns a sentence such as {@code root updated web: replicas 2 -> 3}. */
  public String sentence() {
    if (action.equals(REFUSED)) {
      return actor + " was refused a change of " + subject.strip() + ": " + detail;
    }
    String name =
        subject.startsWith(SERVICE_PREFIX) ? subject.substring(SERVICE_PREFIX.length()) : subject;
    return action.isEmpty()
        ? subject + "  " + detail
        : actor + " " + action + " " + name + detailSuffix();
  }

  /** Returns the action and the detail, for tables with separate actor and subject columns. */
  public String actionAndDetail() {
    return action.isEmpty() ? detail : action + detailSuffix();
  }

  private String detailSuffix() {
    return detail.isEmpty() ? "" : (detail.startsWith("on ") ? " " : ": ") + detail;
  }

  /** Derives the action from the event's type: {@code removed} for {@code SecretRemoved}. */
  static String actionOf(LoggedEvent logged) {
    String words =
        logged
            .recorded()
            .event()
            .getClass()
            .getSimpleName()
            .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
            .toLowerCase(Locale.ROOT);
    String kind = logged.kind() + " ";
    return words.startsWith(kind) ? words.substring(kind.length()) : words;
  }

  private static String detail(SubscriptionEvent event) {
    return switch (event) {
      case SubscriptionEvent.EventsAcknowledged it -> "up to " + it.index();
      case SubscriptionEvent.DeliveryFailed it -> "event " + it.index() + "  (" + it.reason() + ")";
      case SubscriptionEvent.DeliveryStopped it -> it.reason();
      case SubscriptionEvent.RedeliveryFinished it -> it.delivered().size() + " delivered";
      case SubscriptionEvent.SubscriptionCreated it -> "";
      case SubscriptionEvent.RedeliveryStarted it -> "";
      case SubscriptionEvent.SubscriptionRemoved it -> "";
    };
  }

  static String subjectOf(SwarmView before, SwarmView after, LoggedEvent logged) {
    if (logged.kind() == EntityKind.SWARM) {
      return "swarm";
    }
    String name =
        Stream.of(after, before)
            .flatMap(view -> view.shared().nameOf(logged.kind(), logged.id()).stream())
            .findFirst()
            .orElse(DisplayNames.shortId(logged.id()));
    return logged.kind() + " " + name;
  }

  private static EventSummary node(
      String actor,
      SwarmView before,
      SwarmView after,
      NodeId id,
      NodeEvent event,
      Differences differ) {
    boolean gone = after.node(id).isEmpty();
    String subject = "node " + new DisplayNames(gone ? before : after).node(id);
    Node old = before.node(id).map(Versioned::value).orElse(null);
    if (gone || old == null) {
      return new EventSummary(actor, subject, gone ? "removed" : "joined", "");
    }
    return switch (event) {
      case NodeEvent.NodeStatusChanged changed ->
          change(actor, subject, old.status().state(), changed.status().state())
              .withReason(changed.status().message());
      case NodeEvent.ManagerStatusChanged changed ->
          change(
              actor,
              subject,
              managerRole(old.managerStatus()),
              managerRole(changed.managerStatus()));
      case NodeEvent.NodeUpdated changed ->
          withDifferences(
              actor, subject, "updated", differ.between(old.spec(), changed.spec()), "");
      case NodeEvent.NodeDescribed described
          when described.description().differsOnlyInRoutes(old.description()) ->
          new EventSummary(actor, subject, "", "routes other subnets");
      case NodeEvent.NodeDescribed described ->
          descriptionChange(actor, subject, old.description(), described.description(), differ);
      case NodeEvent.NetworksRepaired repaired ->
          new EventSummary(
              actor, subject, "repaired its networks", String.join("; ", repaired.repairs()));
      case NodeEvent.NodeConditionsChanged changed ->
          change(
                  actor,
                  subject,
                  describeConditions(old.conditions()),
                  describeConditions(changed.conditions()))
              .withReason(newMessages(old.conditions(), changed.conditions()));
      case NodeEvent.NodeJoined joined -> new EventSummary(actor, subject, "joined", "");
      case NodeEvent.NodeRemoved removed -> new EventSummary(actor, subject, "removed", "");
    };
  }

  private static EventSummary descriptionChange(
      String actor,
      String subject,
      @Nullable NodeDescription old,
      NodeDescription current,
      Differences differ) {
    // Omits certificates and keys, which are meaningless to readers.
    List<Difference> shown =
        old == null
            ? List.of()
            : differ.between(old, current).stream()
                .filter(each -> !each.field().matches("tls .*|tunnel key"))
                .toList();
    return shown.isEmpty()
        ? new EventSummary(actor, subject, "", "has described itself again")
        : withDifferences(actor, subject, "", shown, "");
  }

  private static String managerRole(@Nullable ManagerStatus status) {
    return status == null
        ? "worker"
        : status.leader() ? "leader" : "manager, " + status.reachability();
  }

  private static EventSummary change(String actor, String subject, String from, String to) {
    return new EventSummary(actor, subject, "", from.equals(to) ? to : from + " -> " + to);
  }

  private EventSummary withReason(@Nullable String reason) {
    return reason == null || reason.isEmpty()
        ? this
        : new EventSummary(
            actor, subject, action, (detail + "  (" + reason + ")").stripLeading(), differences);
  }

  private static EventSummary service(
      String actor,
      SwarmView before,
      SwarmView after,
      ServiceId id,
      ServiceEvent event,
      Differences differ) {
    Service old = before.service(id).map(Versioned::value).orElse(null);
    Service current = after.service(id).map(Versioned::value).orElse(null);
    String subject =
        SERVICE_PREFIX + new DisplayNames(current == null ? before : after).service(id);
    if (current == null) {
      return new EventSummary(actor, subject, "removed", "");
    }
    String revision = " (revision " + current.revision() + ")";
    if (old == null) {
      return new EventSummary(
          actor,
          subject,
          "created",
          SpecDiff.describeImage(EventJson.toTree(current.spec())) + revision);
    }
    List<Difference> changed = differ.between(old.spec(), current.spec());
    return switch (event) {
      case ServiceEvent.CanariesPromoted it ->
          new EventSummary(actor, subject, "promoted", "revision " + current.revision())
              .withReason(it.status().displayMessage());
      case ServiceEvent.UpdateStatusChanged it when current.awaitsPromotion() -> // has canary tasks
          new EventSummary(actor, subject, "holds", it.status().displayMessage());
      case ServiceEvent.UpdateStatusChanged status ->
          change(actor, subject, state(old.updateStatus()), state(status.status()))
              .withReason(status.status().displayMessage());
      case ServiceEvent.ServiceRolledBack rollback ->
          withDifferences(actor, subject, "rolled back", changed, revision)
              .withReason(rollback.status().displayMessage());
      case ServiceEvent.ServiceCreated it ->
          withDifferences(actor, subject, "created", changed, revision);
      case ServiceEvent.ServiceUpdated it
          when it.minor() == ServiceEvent.ServiceUpdated.Minor.NOTE ->
          new EventSummary(actor, subject, "updated", "only credentials or declared replicas");
      case ServiceEvent.ServiceUpdated it
          when it.automatic() != null && it.automatic().kind() == Automatic.Kind.RUN ->
          new EventSummary(actor, subject, "updated", "scheduled run" + revision);
      case ServiceEvent.ServiceUpdated it when changed.isEmpty() && it.spec().runsToCompletion() ->
          new EventSummary(actor, subject, "updated", "no change, the job runs again" + revision);
      case ServiceEvent.ServiceUpdated it ->
          withDifferences(actor, subject, "updated", changed, revision);
      case ServiceEvent.ServiceRemoved it -> new EventSummary(actor, subject, "removed", "");
    };
  }

  private static String state(@Nullable UpdateStatus status) {
    String state = status == null ? null : status.state();
    return state == null ? "unchanged" : state;
  }

  private static EventSummary task(
      String actor, SwarmView before, SwarmView after, TaskId id, TaskEvent event) {
    Task old = before.task(id).map(Versioned::value).orElse(null);
    Task current = after.task(id).map(Versioned::value).orElse(old);
    if (current == null) {
      return new EventSummary(
          actor, "task " + DisplayNames.shortId(id.value()), taskAction(event), "");
    }
    String subject = new DisplayNames(after).task(id, current);
    return switch (event) {
      case TaskEvent.TaskCreated created ->
          new EventSummary(
              actor,
              subject,
              "created",
              created.replaces() == null
                  ? ""
                  : "in place of " + DisplayNames.shortId(created.replaces().value()));
      case TaskEvent.TaskAssigned assigned ->
          new EventSummary(
              actor,
              subject,
              "placed",
              "on "
                  + new DisplayNames(after).node(assigned.nodeId())
                  + (assigned.leftBehind() == null
                      ? ""
                      : "; it " + LeftData.describe(assigned.leftBehind())));
      case TaskEvent.TaskStatusChanged changed ->
          change(
                  actor,
                  subject,
                  old == null ? "new" : old.state().toString(),
                  current.state().toString())
              .withReason(
                  OneOffTasks.exitCode(current)
                      .filter(_ -> OneOffNames.isOneOff(current.serviceId()))
                      .map(code -> "exit code " + code)
                      .orElse(failureReason(changed.status())));
      case TaskEvent.TaskDesired desired ->
          new EventSummary(actor, subject, "", "desired state: " + desired.desired());
      case TaskEvent.TaskRemoved removed -> new EventSummary(actor, subject, "forgotten", "");
    };
  }

  private static String taskAction(TaskEvent event) {
    return event instanceof TaskEvent.TaskRemoved ? "forgotten" : "changed";
  }

  static String failureReason(TaskStatus status) {
    String error = status.explainedError();
    return error != null
        ? error
        : switch (TaskOutcome.of(status)) { // how the task ended
          case INTERRUPTED, WITHDRAWN, VOLUME_LOST, NODE_LOST -> "interrupted";
          case NOT_ENDED -> status.newContainerRemark(); // why its container was not reused
          case COMPLETED, CRASHED, REJECTED, EVICTED, STOPPED -> "";
        };
  }
}
