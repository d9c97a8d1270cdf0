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
 * The state that schedules, autoscaling, image tracking and rebalancing keep for a service, so that
 * they never have to read its history. An update "changes the application" if it does more than
 * scale, stop, start, run or rebalance (re-spread over nodes) the service.
 *
 * @param automatic describes the automatic update that created the current revision; else null
 * @param servedUntil all scheduled runs due up to this time have begun; null without a schedule
 * @param declaredReplicas the replicas that a user last requested, even outside the autoscaling
 *     bounds; null if the user specified none, or without autoscaling
 * @param rebalanced whether the service was rebalanced since its application last changed
 * @param rolledBackDigests the digests of the latest images that were rolled back, oldest first
 * @param olderSchedules the cron expressions stored by Skep 0.2.0, which combined the two day
 *     fields differently. They keep that meaning while the service exists, even after a rollback.
 * @param startedRevision the revision that last started the service after a stop; 0 if none has
 */
public record AutomationState(
    @Nullable Automatic automatic,
    @Nullable Instant servedUntil,
    @Nullable Long declaredReplicas,
    boolean rebalanced,
    List<String> rolledBackDigests,
    List<String> olderSchedules,
    long startedRevision) {
  public static final AutomationState NONE =
      new AutomationState(null, null, null, false, List.of(), List.of(), 0);

  private static final int MAX_DIGESTS = 16;

  public AutomationState {
    rolledBackDigests = List.copyOf(rolledBackDigests);
    olderSchedules = List.copyOf(olderSchedules);
  }

  /** Parses the schedule of one of this service's specs, by the rules it was written under. */
  public Optional<Schedule> schedule(ServiceSpec spec) {
    return Schedule.of(spec)
        .map(
            parsed -> olderSchedules.contains(parsed.text()) ? parsed.withLegacyDayRule() : parsed);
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

  /** Records the revision if it starts a stopped service. */
  AutomationState recordStart(ServiceSpec before, ServiceSpec after, long revision) {
    return StoppedLabel.isStopped(before) && !StoppedLabel.isStopped(after)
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
        NONE.nextServedUntil(spec, meta),
        ifAutoscaled(spec, declared == null ? spec.replicas().orElse(null) : declared.replicas()),
        false,
        List.of(),
        List.of(),
        0);
  }

  AutomationState after(ServiceSpec before, ServiceUpdated event, Meta meta) {
    Automatic automaticUpdate = event.automatic();
    Instant due = automaticUpdate == null ? null : automaticUpdate.due();
    return new AutomationState(
        automaticUpdate,
        due == null ? nextServedUntil(event.spec(), meta) : later(due, meta.time()),
        ifAutoscaled(event.spec(), nextDeclaredReplicas(before, event, meta)),
        !event.changesApplication()
            && (rebalanced
                || (automaticUpdate != null && automaticUpdate.kind() == Automatic.Kind.REBALANCE)),
        rolledBackDigests,
        olderSchedules,
        startedRevision);
  }

  AutomationState after(ServiceSpec before, ServiceRolledBack event, Meta meta) {
    String rolledBackDigest = digest(before);
    String restoredDigest = digest(event.spec());
    List<String> digests =
        Stream.concat(
                rolledBackDigests.stream().filter(it -> !it.equals(rolledBackDigest)),
                Stream.of(rolledBackDigest))
            .filter(it -> !it.isEmpty() && !it.equals(restoredDigest))
            .toList();
    return new AutomationState(
        null,
        nextServedUntil(event.spec(), meta),
        ifAutoscaled(
            event.spec(),
            Autoscaling.isRequested(before)
                ? declaredReplicas
                : event.spec().replicas().orElse(null)),
        false,
        digests.subList(Math.max(0, digests.size() - MAX_DIGESTS), digests.size()),
        olderSchedules,
        startedRevision);
  }

  AutomationState withDeclared(@Nullable Replicated declared) {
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

  /** Each new revision of a scheduled job runs the job, which covers all runs due by then. */
  private @Nullable Instant nextServedUntil(ServiceSpec spec, Meta meta) {
    if (!Schedule.isSetOn(spec)) {
      return null;
    }
    return servedUntil == null || Schedule.isClockCorrection(servedUntil, meta.time())
        ? meta.time()
        : later(servedUntil, meta.time());
  }

  /** For old events, which lack {@code declared}, takes the replica count if a user changed it. */
  private @Nullable Long nextDeclaredReplicas(ServiceSpec before, ServiceUpdated event, Meta meta) {
    Replicated declared = event.declared();
    if (declared != null) {
      return declared.replicas();
    }
    boolean keepsDeclared =
        event.automatic() != null
            || meta.principal().kind().equals("system")
            || (Autoscaling.isRequested(before)
                && Objects.equals(before.replicas(), event.spec().replicas()));
    return keepsDeclared ? declaredReplicas : event.spec().replicas().orElse(null);
  }

  private static @Nullable Long ifAutoscaled(ServiceSpec spec, @Nullable Long replicas) {
    return Autoscaling.isRequested(spec) ? replicas : null;
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  private static String digest(ServiceSpec spec) {
    int at = spec.image().indexOf('@');
    return at < 0 ? "" : spec.image().substring(at + 1);
  }
}
