package io.skep.audit.history;

import static io.skep.audit.history.ConditionSummary.news;
import static io.skep.audit.history.ConditionSummary.summary;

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
import io.skep.model.OneOff;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.display.Masking;
import io.skep.model.display.PlainText;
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
 * @param by who caused the event
 * @param subject the object, such as {@code node m1}
 * @param deed such as {@code updated}; empty if the object changed on its own
 * @param detail the change, such as {@code ready -> down (silent for 3.1 s)}; may be empty
 * @param differences the spec changes that {@code detail} lists, with their complete values
 */
public record EventSummary(
    String by, String subject, String deed, String detail, List<Difference> differences) {
  private static final String SERVICE = "service ";
  private static final String REFUSED = "refused";

  /** Escapes control characters, so that user-supplied text stays on one line. */
  public EventSummary {
    by = PlainText.line(by);
    subject = PlainText.line(subject);
    detail = PlainText.line(detail);
    differences = List.copyOf(differences);
  }

  /** Creates the summary of an event that changes no spec. */
  public EventSummary(String by, String subject, String deed, String detail) {
    this(by, subject, deed, detail, List.of());
  }

  /** Summarizes an event, given the swarm's state before it. Masks credentials. */
  public static EventSummary of(SwarmView before, LoggedEvent logged) {
    return of(before, logged, Masking.ON);
  }

  public static EventSummary of(SwarmView before, LoggedEvent logged, Masking masking) {
    EventSummary summary = of(before, logged, Differences.in(masking, before));
    String detail = summary.differences.isEmpty() ? masking.text(summary.detail) : summary.detail;
    String approver = logged.recorded().meta().approver();
    return new EventSummary(summary.by, summary.subject, summary.deed, detail, summary.differences)
        .because(DeploymentSummary.behind(logged.recorded().meta()))
        .because(approver == null ? "" : "approved by " + approver);
  }

  private static EventSummary of(SwarmView before, LoggedEvent logged, Differences specs) {
    SwarmView after = before.apply(logged);
    String by = new DisplayNames(after).who(logged.recorded().meta().principal());
    boolean isDetached = logged.place() == EventPlace.DETACHED;
    return switch (logged.recorded().event()) {
      case NodeEvent _, ServiceEvent _, ClusterEvent _, VolumeEvent _, SecretEvent _, ConfigEvent _
          when isDetached ->
          DetachedSummary.of(by, after, logged);
      case NodeEvent event -> node(by, before, after, new NodeId(logged.id()), event, specs);
      case ServiceEvent event ->
          service(by, before, after, new ServiceId(logged.id()), event, specs)
              .because(motive(logged.recorded().meta()));
      case TaskEvent event -> task(by, before, after, new TaskId(logged.id()), event);
      case CommandRefused event ->
          new EventSummary(
              by,
              event.kind() + " " + event.target(),
              REFUSED,
              event.reason()
                  + (event.repeated() == null
                      ? ""
                      : ", " + event.repeated() + (event.repeated() == 1 ? " time" : " times")));
      case ContainerEntered event ->
          RequestSummary.of(
              by, new DisplayNames(after), logged.recorded().meta(), event, specs.masking());
      case RequestServed event ->
          RequestSummary.of(by, new DisplayNames(after), logged.recorded().meta(), event);
      case AccessEvent event -> {
        List<Difference> rules = PolicyDifferences.between(before.policy(), after.policy());
        yield rules.isEmpty()
            ? new EventSummary(by, "access", deed(logged), AccessSummary.detail(event))
            : listing(by, "access", deed(logged), rules, "");
      }
      case EmptiedEvent event ->
          new EventSummary(by, shared(before, after, logged), "removed the event's content", "");
      case HistoryRemoved event ->
          new EventSummary(
              by, "swarm", "", "history is complete from event " + event.index() + " on");
      case StateRecorded event ->
          new EventSummary(by, "swarm", "", "recorded its state after event " + event.index());
      case HistoryArchived event ->
          new EventSummary(
              by, "swarm", "", "events up to " + event.index() + " are in the archive");
      case TermOpened event -> {
        String leader = new DisplayNames(after).node(new NodeId(event.node()));
        yield new EventSummary(by, "swarm", "", leader + " leads (term " + event.term() + ")");
      }
      case DeploymentEvent event -> DeploymentSummary.of(by, after, logged.id(), event);
      case MoveEvent event -> MoveSummary.of(by, after, logged.id(), event);
      case DataEvent event -> DataSummary.of(by, event);
      case VolumeEvent event ->
          VolumeSummary.of(
              by, shared(before, after, logged), before, new VolumeId(logged.id()), event);
      case ClusterEvent event -> SwarmSummary.of(by, before, logged, event, specs);
      case SecretEvent.SecretUpdated it -> {
        var old = before.shared().secrets().get(new SecretId(logged.id()));
        yield relabelled(by, shared(before, after, logged), old, it.spec(), specs);
      }
      case ConfigEvent.ConfigUpdated it -> {
        var old = before.shared().configs().get(new ConfigId(logged.id()));
        yield relabelled(by, shared(before, after, logged), old, it.spec(), specs);
      }
      case SubscriptionEvent event ->
          new EventSummary(by, shared(before, after, logged), deed(logged), detail(event));
      default -> new EventSummary(by, shared(before, after, logged), deed(logged), "");
    };
  }

  static EventSummary listing(
      String by, String subject, String deed, List<Difference> differences, String suffix) {
    return new EventSummary(by, subject, deed, Difference.words(differences) + suffix, differences);
  }

  private static EventSummary relabelled(
      String by,
      String subject,
      @Nullable Versioned<SealedPayload> old,
      PayloadSpec spec,
      Differences specs) {
    return old == null
        ? new EventSummary(by, subject, "updated", "")
        : listing(by, subject, "updated", specs.between(old.value().spec(), spec), "");
  }

  /** Returns why automation changed a service; "" if a user, deployment or event caused it. */
  private static String motive(Meta meta) {
    return meta.principal().kind().equals("system")
            && meta.cause().requestId().isPresent()
            && DeploymentCause.of(meta.cause()).isEmpty()
        ? meta.cause().value().replaceFirst("^\\S+ ", "")
        : "";
  }

  /** Returns a sentence such as {@code root updated web: replicas 2 -> 3}. */
  public String sentence() {
    if (deed.equals(REFUSED)) {
      return by + " was refused a change of " + subject.strip() + ": " + detail;
    }
    String name = subject.startsWith(SERVICE) ? subject.substring(SERVICE.length()) : subject;
    return deed.isEmpty() ? subject + "  " + detail : by + " " + deed + " " + name + afterDeed();
  }

  /** Returns the action and the detail, for tables with separate actor and subject columns. */
  public String what() {
    return deed.isEmpty() ? detail : deed + afterDeed();
  }

  private String afterDeed() {
    return detail.isEmpty() ? "" : (detail.startsWith("on ") ? " " : ": ") + detail;
  }

  /** Derives the action from the event's type: {@code removed} for {@code SecretRemoved}. */
  static String deed(LoggedEvent logged) {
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

  static String shared(SwarmView before, SwarmView after, LoggedEvent logged) {
    if (logged.kind() == EntityKind.SWARM) {
      return "swarm";
    }
    String name =
        Stream.of(after, before)
            .flatMap(view -> view.shared().nameOf(logged.kind(), logged.id()).stream())
            .findFirst()
            .orElse(DisplayNames.brief(logged.id()));
    return logged.kind() + " " + name;
  }

  private static EventSummary node(
      String by, SwarmView before, SwarmView after, NodeId id, NodeEvent event, Differences specs) {
    boolean gone = after.node(id).isEmpty();
    String subject = "node " + new DisplayNames(gone ? before : after).node(id);
    Node old = before.node(id).map(Versioned::value).orElse(null);
    if (gone || old == null) {
      return new EventSummary(by, subject, gone ? "removed" : "joined", "");
    }
    return switch (event) {
      case NodeEvent.NodeStatusChanged changed ->
          change(by, subject, old.status().state(), changed.status().state())
              .because(changed.status().message());
      case NodeEvent.ManagerStatusChanged changed ->
          change(by, subject, part(old.managerStatus()), part(changed.managerStatus()));
      case NodeEvent.NodeUpdated changed ->
          listing(by, subject, "updated", specs.between(old.spec(), changed.spec()), "");
      case NodeEvent.NodeDescribed described
          when described.description().onlyReroutes(old.description()) ->
          new EventSummary(by, subject, "", "routes other subnets");
      case NodeEvent.NodeDescribed described ->
          described(by, subject, old.description(), described.description(), specs);
      case NodeEvent.NetworksRepaired repaired ->
          new EventSummary(
              by, subject, "repaired its networks", String.join("; ", repaired.repairs()));
      case NodeEvent.NodeConditionsChanged changed ->
          change(by, subject, summary(old.conditions()), summary(changed.conditions()))
              .because(news(old.conditions(), changed.conditions()));
      case NodeEvent.NodeJoined joined -> new EventSummary(by, subject, "joined", "");
      case NodeEvent.NodeRemoved removed -> new EventSummary(by, subject, "removed", "");
    };
  }

  private static EventSummary described(
      String by,
      String subject,
      @Nullable NodeDescription old,
      NodeDescription now,
      Differences specs) {
    // Omits certificates and keys, which are meaningless to readers.
    List<Difference> shown =
        old == null
            ? List.of()
            : specs.between(old, now).stream()
                .filter(each -> !each.field().matches("tls .*|tunnel key"))
                .toList();
    return shown.isEmpty()
        ? new EventSummary(by, subject, "", "has described itself again")
        : listing(by, subject, "", shown, "");
  }

  private static String part(@Nullable ManagerStatus status) {
    return status == null
        ? "worker"
        : status.leader() ? "leader" : "manager, " + status.reachability();
  }

  private static EventSummary change(String by, String subject, String from, String to) {
    return new EventSummary(by, subject, "", from.equals(to) ? to : from + " -> " + to);
  }

  private EventSummary because(@Nullable String why) {
    return why == null || why.isEmpty()
        ? this
        : new EventSummary(
            by, subject, deed, (detail + "  (" + why + ")").stripLeading(), differences);
  }

  private static EventSummary service(
      String by,
      SwarmView before,
      SwarmView after,
      ServiceId id,
      ServiceEvent event,
      Differences specs) {
    Service old = before.service(id).map(Versioned::value).orElse(null);
    Service now = after.service(id).map(Versioned::value).orElse(null);
    String subject = SERVICE + new DisplayNames(now == null ? before : after).service(id);
    if (now == null) {
      return new EventSummary(by, subject, "removed", "");
    }
    String revision = " (revision " + now.revision() + ")";
    if (old == null) {
      return new EventSummary(
          by, subject, "created", SpecDiff.image(EventJson.tree(now.spec())) + revision);
    }
    List<Difference> changed = specs.between(old.spec(), now.spec());
    return switch (event) {
      case ServiceEvent.CanariesPromoted it ->
          new EventSummary(by, subject, "promoted", "revision " + now.revision())
              .because(it.status().words());
      case ServiceEvent.UpdateStatusChanged it when now.awaitsPromotion() ->
          new EventSummary(by, subject, "holds", it.status().words());
      case ServiceEvent.UpdateStatusChanged status ->
          change(by, subject, state(old.updateStatus()), state(status.status()))
              .because(status.status().words());
      case ServiceEvent.ServiceRolledBack back ->
          listing(by, subject, "rolled back", changed, revision).because(back.status().words());
      case ServiceEvent.ServiceCreated it -> listing(by, subject, "created", changed, revision);
      case ServiceEvent.ServiceUpdated it
          when it.minor() == ServiceEvent.ServiceUpdated.Minor.NOTE ->
          new EventSummary(by, subject, "updated", "only credentials or declared replicas");
      case ServiceEvent.ServiceUpdated it
          when it.automatic() != null && it.automatic().kind() == Automatic.Kind.RUN ->
          new EventSummary(by, subject, "updated", "scheduled run" + revision);
      case ServiceEvent.ServiceUpdated it when changed.isEmpty() && it.spec().runsToCompletion() ->
          new EventSummary(by, subject, "updated", "no change, the job runs again" + revision);
      case ServiceEvent.ServiceUpdated it -> listing(by, subject, "updated", changed, revision);
      case ServiceEvent.ServiceRemoved it -> new EventSummary(by, subject, "removed", "");
    };
  }

  private static String state(@Nullable UpdateStatus status) {
    String state = status == null ? null : status.state();
    return state == null ? "unchanged" : state;
  }

  private static EventSummary task(
      String by, SwarmView before, SwarmView after, TaskId id, TaskEvent event) {
    Task old = before.task(id).map(Versioned::value).orElse(null);
    Task now = after.task(id).map(Versioned::value).orElse(old);
    if (now == null) {
      return new EventSummary(by, "task " + DisplayNames.brief(id.value()), deedOf(event), "");
    }
    String subject = new DisplayNames(after).task(id, now);
    return switch (event) {
      case TaskEvent.TaskCreated created ->
          new EventSummary(
              by,
              subject,
              "created",
              created.replaces() == null
                  ? ""
                  : "in place of " + DisplayNames.brief(created.replaces().value()));
      case TaskEvent.TaskAssigned assigned ->
          new EventSummary(
              by,
              subject,
              "placed",
              "on "
                  + new DisplayNames(after).node(assigned.nodeId())
                  + (assigned.leftBehind() == null
                      ? ""
                      : "; it " + LeftData.words(assigned.leftBehind())));
      case TaskEvent.TaskStatusChanged changed ->
          change(by, subject, old == null ? "new" : old.state().toString(), now.state().toString())
              .because(
                  OneOffTasks.exitCode(now)
                      .filter(_ -> OneOff.is(now.serviceId()))
                      .map(code -> "exit code " + code)
                      .orElse(reason(changed.status())));
      case TaskEvent.TaskDesired desired ->
          new EventSummary(by, subject, "", "desired state: " + desired.desired());
      case TaskEvent.TaskRemoved removed -> new EventSummary(by, subject, "forgotten", "");
    };
  }

  private static String deedOf(TaskEvent event) {
    return event instanceof TaskEvent.TaskRemoved ? "forgotten" : "changed";
  }

  /** Returns what went wrong; empty if nothing did. */
  static String reason(TaskStatus status) {
    String error = status.explainedError();
    return error != null
        ? error
        : switch (TaskOutcome.of(status)) {
          case INTERRUPTED, WITHDRAWN, VOLUME_LOST, NODE_LOST -> "interrupted";
          case NOT_ENDED -> status.newContainerRemark();
          case COMPLETED, CRASHED, REJECTED, EVICTED, STOPPED -> "";
        };
  }
}
