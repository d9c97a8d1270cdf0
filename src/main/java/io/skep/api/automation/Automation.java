package io.skep.api.automation;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.exec.TaskContainer;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.spec.GoDuration;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ImageName;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs jobs by their schedules, follows the tags of images, and scales services; see {@code
 * docs/automation.md}. Each is an ordinary update of the revision that was looked at. All that is
 * needed follows from the service, so a new leader neither repeats nor forgets one. While no
 * service has such a label, nothing runs.
 */
public final class Automation implements ViewListener {
  private static final Logger LOG = LoggerFactory.getLogger(Automation.class);
  private static final String TRACK = "io.skep.image.track";
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Thread::startVirtualThread);

  /**
   * What it needs besides the swarm.
   *
   * @param digests returns the digest of an image, given its name and credentials
   * @param interval between two measurements of a service
   */
  public record Sources(
      BiFunction<String, String, CompletionStage<String>> digests,
      LoadMeter meter,
      Duration interval) {}

  /** An update, and why. */
  private record Change(ServiceSpec spec, String reason) {}

  private final Set<ServiceId> watched = ConcurrentHashMap.newKeySet();
  private final ActiveSwarm swarm;
  private final BooleanSupplier leads;
  private final Sources sources;

  private Automation(ActiveSwarm swarm, BooleanSupplier leads, Sources sources) {
    this.swarm = swarm;
    this.leads = leads;
    this.sources = sources;
  }

  /** Starts it on a manager. It acts while that leads, and ends with its view. */
  public static void start(ActiveSwarm swarm, BooleanSupplier leads, Sources sources) {
    Automation automation = new Automation(swarm, leads, sources);
    SwarmView view = swarm.view().listen(automation);
    view.services().keySet().forEach(id -> automation.consider(view, id));
  }

  /** Throws {@link ApiException} 400 if the labels of a spec ask for something impossible. */
  public static void check(ServiceSpec spec) {
    try {
      if (isAsked(spec)) {
        var _ = Schedule.of(spec);
        var _ = Scaling.of(spec);
        var _ = duration(spec, TRACK);
      }
    } catch (IllegalArgumentException e) {
      throw new ApiException(400, String.valueOf(e.getMessage()));
    }
  }

  private static boolean isAsked(ServiceSpec spec) {
    Map<String, String> labels = spec.labels();
    return labels != null
        && labels.keySet().stream()
            .anyMatch(
                key ->
                    key.equals(Schedule.LABEL)
                        || key.equals(TRACK)
                        || key.startsWith(Scaling.PREFIX));
  }

  static Optional<Duration> duration(ServiceSpec spec, String label) {
    return spec.label(label)
        .map(
            text ->
                GoDuration.parse(text)
                    .orElseThrow(
                        () ->
                            new IllegalArgumentException(
                                label + ": " + text + " (expected: a duration, such as 5m)")));
  }

  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      if (event.kind() == EntityKind.SERVICE) {
        consider(view, new ServiceId(event.id()));
      }
    }
  }

  private static Optional<Service> asking(SwarmView view, ServiceId id) {
    return view.service(id).map(Versioned::value).filter(service -> isAsked(service.spec()));
  }

  private void consider(SwarmView view, ServiceId id) {
    if (asking(view, id).isPresent() && watched.add(id)) {
      SOON.execute(new Watch(id));
    }
  }

  /** Looks at one service every second, so that a slow registry delays no other. */
  private final class Watch implements Runnable {
    private final ServiceId id;
    private final Map<String, Instant> looked = new HashMap<>();
    private final Map<String, String> troubles = new HashMap<>();

    Watch(ServiceId id) {
      this.id = id;
    }

    @Override
    public void run() {
      if (swarm.view().hasEnded()) {
        return;
      }
      if (asking(swarm.view().current(), id).isEmpty()) {
        watched.remove(id);
        consider(swarm.view().current(), id); // it may have got a label just now
        return;
      }
      try {
        if (leads.getAsBoolean()) {
          attempt("cron", this::scheduled);
          attempt("image-tracker", this::tracked);
          attempt("autoscaler", this::scaled);
        }
      } finally {
        SOON.execute(this);
      }
    }

    /** A trouble that lasts is recorded once. */
    private void attempt(String who, Function<Service, Optional<Change>> rule) {
      asking(swarm.view().current(), id)
          .filter(Service::hasSettled)
          .ifPresent(
              service -> {
                try {
                  rule.apply(service)
                      .ifPresent(
                          change -> {
                            ErrorResponses.requireDone(
                                ApiException.await(
                                    swarm
                                        .commands()
                                        .service(
                                            id,
                                            new UpdateService(
                                                change.spec(),
                                                service.revision(),
                                                service.registryAuth()),
                                            meta(who, change.reason()))));
                            troubles.remove(who);
                          });
                } catch (ApiException | IllegalArgumentException e) {
                  String trouble = String.valueOf(e.getMessage());
                  if (!trouble.equals(troubles.put(who, trouble))) {
                    LOG.warn("{} of service {}: {}", who, service.name(), trouble);
                    swarm
                        .refusals()
                        .refused(
                            meta(who, "the service's labels"),
                            EntityKind.SERVICE,
                            service.name(),
                            trouble);
                  }
                }
              });
    }

    private Meta meta(String who, String reason) {
      return new Meta(
          Instant.now(), Principal.system(who), Cause.command(swarm.ids().next(), reason));
    }

    private boolean isDue(String what, Duration interval) {
      Instant now = Instant.now();
      boolean due = !now.isBefore(looked.getOrDefault(what, Instant.EPOCH).plus(interval));
      if (due) {
        looked.put(what, now);
      }
      return due;
    }

    private Optional<Change> scheduled(Service service) {
      return Schedule.of(service.spec())
          .filter(
              schedule -> !Instant.now().isBefore(schedule.after(service.updatedAt())) && !runs())
          .map(
              schedule ->
                  new Change(
                      service.spec(),
                      "schedule '%s' was due at %s"
                          .formatted(schedule.text(), schedule.after(service.updatedAt()))));
    }

    /** Whether a task runs, or has ended so recently that the next one may not be there yet. */
    private boolean runs() {
      SwarmView view = swarm.view().current();
      Instant recently = Instant.now().minusSeconds(1);
      return view.tasksOf(id).stream()
          .flatMap(task -> view.task(task).stream())
          .map(Versioned::value)
          .anyMatch(task -> task.isRunnable() || task.updatedAt().isAfter(recently));
    }

    private Optional<Change> tracked(Service service) {
      if (duration(service.spec(), TRACK).filter(interval -> isDue(TRACK, interval)).isEmpty()
          || (service.spec().runsToCompletion() && runs())) {
        return Optional.empty();
      }
      String tag = service.spec().image().replaceFirst("@.*", "");
      if (service.spec().image().contains("@") && tag.lastIndexOf(':') <= tag.lastIndexOf('/')) {
        throw new IllegalArgumentException("image " + tag + " has a digest but no tag to follow");
      }
      Sealed auth = service.registryAuth();
      String digest =
          ApiException.await(
              sources.digests().apply(tag, auth == null ? "" : swarm.secrets().open(auth)));
      String image = ImageName.familiar(tag) + "@" + digest;
      if (service.spec().image().endsWith(digest) || wasRolledBack(digest)) {
        return Optional.empty();
      }
      JsonNode spec = DockerMapper.tree(service.spec());
      spec.withObject("/TaskTemplate/ContainerSpec").put("Image", image);
      return Optional.of(
          new Change(
              DockerMapper.read(spec, ServiceSpec.class),
              tag + " has a new digest in its registry"));
    }

    private boolean wasRolledBack(String digest) {
      String image = "";
      var events = swarm.history().of(EntityKind.SERVICE.persistenceId(id.value())).iterator();
      while (events.hasNext()) {
        LoggedEvent logged = events.next();
        if (logged.recorded().event() instanceof ServiceEvent.ServiceUpdated updated) {
          image = updated.spec().image();
        } else if (logged.recorded().event() instanceof ServiceEvent.ServiceRolledBack back) {
          if (image.endsWith(digest) && !back.spec().image().endsWith(digest)) {
            return true;
          }
          image = back.spec().image();
        }
      }
      return false;
    }

    private Optional<Change> scaled(Service service) {
      Scaling scaling = Scaling.of(service.spec()).orElse(null);
      long now = service.spec().replicas().orElse(0L);
      if (scaling == null
          || now == 0
          || Instant.now().isBefore(service.updatedAt().plus(scaling.cooldown()))
          || !isDue(Scaling.PREFIX, sources.interval())) {
        return Optional.empty();
      }
      SwarmView view = swarm.view().current();
      List<TaskContainer> running =
          view.tasksOf(id).stream()
              .flatMap(task -> TaskContainer.of(view, task).stream())
              .filter(each -> each.task().isRunnable() && each.task().state() == TaskState.RUNNING)
              .toList();
      Map<Scaling.Metric, Double> totals = sources.meter().totals(scaling, running);
      long wanted = scaling.replicas(now, totals);
      // Tasks that fail or still start have no load, which is no reason to want fewer.
      if (wanted == now || running.isEmpty() || (wanted < now && wanted >= running.size())) {
        return Optional.empty();
      }
      String loads =
          totals.entrySet().stream()
              .map(
                  each ->
                      String.format(
                          Locale.ROOT,
                          "%s is %.1f for each task, the target %s",
                          each.getKey().name().toLowerCase(Locale.ROOT),
                          each.getValue() / running.size(),
                          scaling.targets().get(each.getKey())))
              .collect(Collectors.joining("; "));
      return Optional.of(
          new Change(
              service.spec().withMode(new ServiceMode(new Replicated(wanted), null, null, null)),
              loads));
    }
  }
}
