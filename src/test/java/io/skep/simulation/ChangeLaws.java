package io.skep.simulation;

import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.EntityKind;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks each change of a service: what automation may change, the limits of replicas, and where a
 * rollback leads. It tells changes apart by their principals and specs, not by their marks.
 */
final class ChangeLaws {
  static final String MIN = "io.skep.autoscale.min";
  static final String MAX = "io.skep.autoscale.max";
  static final String TRACK = "io.skep.image.track";
  private static final String REBALANCE = "io.skep.rebalance";

  private static final class Past {
    /** The spec before the last change of the application. */
    @Nullable ServiceSpec previous;

    /** What a rollback would be, by what has happened since that change. */
    final Set<Situation> since = EnumSet.noneOf(Situation.class);

    final Set<String> rolledBack = new HashSet<>();
  }

  private final Consumer<Situation> reached;
  private final Map<ServiceId, Past> pasts = new HashMap<>();

  ChangeLaws(Consumer<Situation> reached) {
    this.reached = reached;
  }

  static boolean isAutoscaled(ServiceSpec spec) {
    return spec.label(MAX).isPresent();
  }

  static boolean isAutomated(ServiceSpec spec) {
    return Stream.of(MAX, TRACK, Timetable.LABEL).anyMatch(label -> spec.label(label).isPresent());
  }

  /** Returns the nearest number within the limits of an autoscaled service; 0 stays 0. */
  static long within(ServiceSpec spec, long replicas) {
    long min = Long.parseLong(spec.label(MIN).orElse("1"));
    long max = Long.parseLong(spec.label(MAX).orElseThrow());
    return replicas == 0 ? 0 : Math.max(min, Math.min(max, replicas));
  }

  /** Whether a service was rolled back from this image. */
  boolean wasRolledBack(ServiceId id, String image) {
    return past(id).rolledBack.contains(digest(image));
  }

  private Past past(ServiceId id) {
    return pasts.computeIfAbsent(id, first -> new Past());
  }

  void event(SwarmView before, SwarmView after, LoggedEvent logged) {
    if (logged.kind() != EntityKind.SERVICE) {
      return;
    }
    ServiceId id = new ServiceId(logged.id());
    ServiceSpec was = before.service(id).map(entry -> entry.value().spec()).orElse(null);
    ServiceSpec is = after.service(id).map(entry -> entry.value().spec()).orElse(null);
    if (is != null && isAutoscaled(is)) {
      Laws.hold(
          "replicas stay within their limits", within(is, replicas(is)) == replicas(is), logged);
    }
    switch (logged.recorded().event()) {
      case ServiceUpdated _ -> {
        boolean same =
            before.services().get(id).value().revision()
                == after.services().get(id).value().revision();
        if (!same) {
          updated(past(id), was, is, logged, before.storageFormat());
        }
      }
      case ServiceRolledBack back -> rolledBack(past(id), was, back, logged);
      default -> {}
    }
  }

  private void updated(Past past, ServiceSpec was, ServiceSpec is, LoggedEvent logged, int format) {
    Principal who = logged.recorded().meta().principal();
    boolean rebalances =
        !was.label(REBALANCE).equals(is.label(REBALANCE))
            && logged.recorded().meta().cause().value().endsWith("rebalance");
    boolean changes = false;
    if (who.equals(Principal.system("cron"))) {
      onlyItsPart(was, is, logged);
      past.since.add(Situation.ROLLBACK_AFTER_RUN);
    } else if (who.equals(Principal.system("autoscaler"))) {
      onlyItsPart(was.withMode(is.mode()), is, logged);
      Laws.hold("only a user scales to 0 or from 0", replicas(was) > 0 && replicas(is) > 0, logged);
      reached.accept(replicas(is) > replicas(was) ? Situation.SCALED_UP : Situation.SCALED_DOWN);
      past.since.add(Situation.ROLLBACK_AFTER_SCALING);
    } else if (who.equals(Principal.system("image-tracker"))) {
      onlyItsPart(was.withImage(is.image()), is, logged);
      Laws.hold(
          "a rolled-back digest is not retried",
          !past.rolledBack.contains(digest(is.image())),
          logged);
      reached.accept(Situation.NEW_DIGEST);
      changes = true;
    } else if (rebalances) {
      onlyItsPart(was.withLabel(REBALANCE, is.label(REBALANCE).orElseThrow()), is, logged);
      reached.accept(Situation.REBALANCE);
    } else {
      changes = !isAutomated(was) || !operated(was).equals(operated(is));
    }
    // Managers of earlier releases take every update for a change of the application.
    if (changes || format < 3) {
      past.previous = was;
      past.since.clear();
    }
    if (rebalances) {
      past.since.add(Situation.ROLLBACK_AFTER_REBALANCE);
    }
  }

  private static void onlyItsPart(ServiceSpec allowed, ServiceSpec is, LoggedEvent logged) {
    Laws.hold(
        "automation changes only its own part of a spec", allowed.equals(is), allowed, logged);
  }

  private void rolledBack(Past past, ServiceSpec was, ServiceRolledBack back, LoggedEvent logged) {
    ServiceSpec is = back.spec();
    boolean byUser = logged.recorded().meta().principal().isClient();
    if (!byUser && past.since.remove(Situation.ROLLBACK_AFTER_REBALANCE)) {
      Laws.hold(
          "a rebalance that fails takes back only itself",
          application(was).equals(application(is)),
          was,
          logged);
      return;
    }
    if (back.toRevision() == null) {
      Laws.hold(
          "a rollback takes back the last change of the application",
          past.previous != null && application(past.previous).equals(application(is)),
          past.previous,
          logged);
      past.since.forEach(reached);
    }
    Laws.hold(
        "a rollback keeps the autoscaler's replicas",
        !isAutoscaled(was) || !isAutoscaled(is) || replicas(is) == within(is, replicas(was)),
        was,
        logged);
    if (!digest(was.image()).isEmpty() && !was.image().equals(is.image())) {
      past.rolledBack.add(digest(was.image()));
      reached.accept(Situation.ROLLBACK_OF_DIGEST);
    }
    past.rolledBack.remove(digest(is.image()));
    past.previous = byUser ? was : null;
    past.since.clear();
  }

  /** Returns the spec without what users change by scaling a service or running a job. */
  private static ServiceSpec operated(ServiceSpec spec) {
    ServiceSpec unscaled = isAutoscaled(spec) ? spec.withMode(null) : spec;
    return Timetable.of(spec).isPresent() ? StackFile.forcing(unscaled, 0) : unscaled;
  }

  private static ServiceSpec application(ServiceSpec spec) {
    return operated(spec).withLabel(REBALANCE, "");
  }

  private static long replicas(ServiceSpec spec) {
    return spec.replicas().orElseThrow();
  }

  private static String digest(String image) {
    return image.contains("@") ? image.substring(image.indexOf('@') + 1) : "";
  }
}
