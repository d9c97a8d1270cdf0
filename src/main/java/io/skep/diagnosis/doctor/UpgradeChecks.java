package io.skep.diagnosis.doctor;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.service.Service;
import io.skep.model.Feature;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Warns of services and nodes that later releases treat differently than Skep 0.2.0. */
final class UpgradeChecks {
  private static final int MAX_NAMES = 20;

  private UpgradeChecks() {}

  /** Warns of ambiguous schedules always, and of other changes until 0.3.0's features are on. */
  static List<Check> of(SwarmView view) {
    Stream<Check> schedules =
        services(view).flatMap(service -> ambiguousSchedule(service).stream());
    return Stream.concat(
            schedules,
            view.supports(Feature.AUTOMATIC_UPDATES) ? Stream.empty() : behaviorChanges(view))
        .toList();
  }

  private static Optional<Check> ambiguousSchedule(Service job) {
    return job.schedule()
        .filter(Schedule::isAmbiguous)
        .flatMap(Schedule::warning)
        .map(
            warning ->
                Check.warning(
                    "schedules",
                    "Job %s: %s. Write MON#1 for the first Monday, or join two expressions with ||."
                        .formatted(job.name(), warning)));
  }

  private static Stream<Check> behaviorChanges(SwarmView view) {
    Stream<String> nodesWithoutDeadline =
        view.nodes().keySet().stream()
            .filter(_ -> view.nodes().size() > 1)
            .filter(
                id ->
                    DrainDeadline.of(view.node(id).orElseThrow().value().spec(), Instant.EPOCH)
                        .isEmpty())
            .map(new DisplayNames(view).nodeNamer());
    return Stream.of(
            warnIfAny(
                names(view, service -> Schedule.isSetOn(service.spec())),
                "an update without a change no longer runs %s; use \"docker service update --force\"."),
            warnIfAny(
                nodesWithoutDeadline,
                "a drain of %s may take 15 minutes. Wait with \"skep drain\", or set the node label "
                    + DrainDeadline.LABEL
                    + "=0."),
            warnIfAny(
                names(
                    view,
                    service ->
                        !view.shared().homes().of(service.name()).isEmpty() // has local volumes
                            && DataPolicy.of(service.spec()).equals(DataPolicy.DEFAULT)),
                "tasks of %s wait five minutes for the node with their volumes, unless they have the label "
                    + DataPolicy.LABEL
                    + "=freely."),
            warnIfAny(
                names(view, UpgradeChecks::mountsSocketAsSwarmApi),
                "docker.sock in new tasks of %s is the swarm's API, unless they have the label "
                    + DockerSocketLabels.SOCKET
                    + "=engine."),
            warnIfAny(
                Stream.of("skep backup"),
                "%s keeps the file that it replaces; add --keep 1 to scripts that should leave one."))
        .flatMap(Optional::stream);
  }

  private static boolean mountsSocketAsSwarmApi(Service service) {
    return !DockerSocketLabels.of(service.spec()).engine()
        && Optional.ofNullable(service.spec().taskTemplate())
            .map(TaskSpec::containerSpec)
            .map(ContainerSpec::mounts)
            .orElse(List.of())
            .stream()
            .anyMatch(mount -> String.valueOf(mount.source()).endsWith("/docker.sock"));
  }

  private static Optional<Check> warnIfAny(Stream<String> affected, String message) {
    List<String> all = affected.sorted().toList();
    String names =
        String.join(", ", all.subList(0, Math.min(all.size(), MAX_NAMES)))
            + (all.size() > MAX_NAMES ? " and " + (all.size() - MAX_NAMES) + " more" : "");
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(Check.warning("upgrade", "Since Skep 0.3.0, " + message.formatted(names)));
  }

  private static Stream<String> names(SwarmView view, Predicate<Service> affected) {
    return services(view).filter(affected).map(Service::name);
  }

  private static Stream<Service> services(SwarmView view) {
    return view.services().values().stream()
        .map(Versioned::value)
        .sorted(Comparator.comparing(Service::name));
  }
}
