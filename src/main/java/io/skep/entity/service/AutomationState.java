package io.skep.entity.service;

import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Meta;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What automation has to remember about a service, so that no plan reads its history.
 *
 * @param automatic the mark of the present revision; null if it has none
 * @param servedUntil all runs that were due up to this time have begun; null without a schedule
 * @param declaredReplicas the replicas that a user has last asked for, be they within the bounds or
 *     not; null if the user named none, or without autoscaling
 * @param rebalanced whether it was rebalanced after the last change of its application
 * @param rolledBackDigests the digests of the last images that were taken back, the oldest first
 * @param olderSchedules the ambiguous cron expressions that Skep 0.2.0 stored for it. They keep
 *     their meaning as long as the service exists, so that a rollback restores it too.
 * @param startedRevision the revision that last started it after a stop; 0 if none has
 */
public record AutomationState(
    @Nullable Automatic automatic,
    @Nullable Instant servedUntil,
    @Nullable Long declaredReplicas,
    boolean rebalanced,
    List<String> rolledBackDigests,
    List<String> olderSchedules,
    long startedRevision) {
  /** That of a service without automation and rollbacks. */
  public static final AutomationState NONE =
      new AutomationState(null, null, null, false, List.of(), List.of(), 0);

  private static final int MOST_DIGESTS = 16;

  /** Copies the lists. */
  public AutomationState {
    rolledBackDigests = List.copyOf(rolledBackDigests);
    olderSchedules = List.copyOf(olderSchedules);
  }

  /** Returns the schedule of a spec of this service, with the meaning that it was written with. */
  public Optional<Schedule> schedule(ServiceSpec spec) {
    return Schedule.of(spec)
        .map(read -> olderSchedules.contains(read.text()) ? read.byOlderRule() : read);
  }

  AutomationState withOlderSchedule(Schedule schedule) {
    List<String> all =
        Stream.concat(olderSchedules.stream(), Stream.of(schedule.text())).distinct().toList();
    return new AutomationState(
        automatic,
        servedUntil,
        declaredReplicas,
        rebalanced,
        rolledBackDigests,
        all,
        startedRevision);
  }

  /** Notes the revision if it starts a stopped service. */
  AutomationState noteStart(ServiceSpec before, ServiceSpec after, long revision) {
    return StoppedLabel.isOn(before) && !StoppedLabel.isOn(after)
        ? new AutomationState(
            automatic,
            servedUntil,
            declaredReplicas,
            rebalanced,
            rolledBackDigests,
            olderSchedules,
            revision)
        : this;
  }

  static AutomationState of(ServiceCreated event, Meta meta) {
    ServiceSpec spec = event.spec();
    Replicated declared = event.declared();
    return new AutomationState(
        null,
        NONE.served(spec, meta),
        ifScaled(spec, declared == null ? spec.replicas().orElse(null) : declared.replicas()),
        false,
        List.of(),
        List.of(),
        0);
  }

  AutomationState after(ServiceSpec before, ServiceUpdated event, Meta meta) {
    Automatic mark = event.automatic();
    Instant due = mark == null ? null : mark.due();
    return new AutomationState(
        mark,
        due == null ? served(event.spec(), meta) : later(due, meta.time()),
        ifScaled(event.spec(), declared(before, event, meta)),
        !event.changesApplication()
            && (rebalanced || (mark != null && mark.kind() == Automatic.Kind.REBALANCE)),
        rolledBackDigests,
        olderSchedules,
        startedRevision);
  }

  AutomationState after(ServiceSpec before, ServiceRolledBack event, Meta meta) {
    String left = digest(before);
    String restored = digest(event.spec());
    List<String> digests =
        Stream.concat(rolledBackDigests.stream().filter(it -> !it.equals(left)), Stream.of(left))
            .filter(it -> !it.isEmpty() && !it.equals(restored))
            .toList();
    return new AutomationState(
        null,
        served(event.spec(), meta),
        ifScaled(
            event.spec(),
            Autoscaling.isAsked(before) ? declaredReplicas : event.spec().replicas().orElse(null)),
        false,
        digests.subList(Math.max(0, digests.size() - MOST_DIGESTS), digests.size()),
        olderSchedules,
        startedRevision);
  }

  AutomationState declaring(@Nullable Replicated declared) {
    return declared == null
        ? this
        : new AutomationState(
            automatic,
            servedUntil,
            declared.replicas(),
            rebalanced,
            rolledBackDigests,
            olderSchedules,
            startedRevision);
  }

  /** Each revision of a job is a run, which also serves the runs that were due by then. */
  private @Nullable Instant served(ServiceSpec spec, Meta meta) {
    if (!Schedule.isAsked(spec)) {
      return null;
    }
    return servedUntil == null || Schedule.isCorrection(servedUntil, meta.time())
        ? meta.time()
        : later(servedUntil, meta.time());
  }

  /** Events of earlier releases do not say what was asked for: it is what a user has changed. */
  private @Nullable Long declared(ServiceSpec before, ServiceUpdated event, Meta meta) {
    Replicated declared = event.declared();
    if (declared != null) {
      return declared.replicas();
    }
    boolean keeps =
        event.automatic() != null
            || meta.principal().kind().equals("system")
            || (Autoscaling.isAsked(before)
                && Objects.equals(before.replicas(), event.spec().replicas()));
    return keeps ? declaredReplicas : event.spec().replicas().orElse(null);
  }

  private static @Nullable Long ifScaled(ServiceSpec spec, @Nullable Long replicas) {
    return Autoscaling.isAsked(spec) ? replicas : null;
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  private static String digest(ServiceSpec spec) {
    int at = spec.image().indexOf('@');
    return at < 0 ? "" : spec.image().substring(at + 1);
  }
}
