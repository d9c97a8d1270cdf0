package io.skep.command.admission;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the {@link DeviceLabel}, which gives a container devices of its host. The API requires
 * the permission "privileged" for it, but earlier releases let anybody store it. So an upgrade to
 * the storage format that honours the label is refused while any service has it.
 */
final class DeviceRules {
  private DeviceRules() {}

  /** Checks a spec that takes effect, including by rollback. An unchanged label is accepted. */
  static Optional<Rejection> check(SwarmView view, @Nullable Service before, ServiceSpec spec) {
    String requested = DeviceLabel.labelValue(spec.taskTemplate());
    if (requested.isEmpty()
        || (before != null
            && requested.equals(DeviceLabel.labelValue(before.spec().taskTemplate())))) {
      return Optional.empty();
    }
    return view.supports(Feature.DEVICES)
        ? DeviceLabel.validate(requested).map(Rejection.class::cast)
        : Optional.of(Feature.DEVICES.unsupportedRejection());
  }

  /** Refuses to finish an upgrade by which services would gain devices. */
  static Optional<Rejection> checkUpgrade(SwarmView view, int format) {
    if (view.supports(Feature.DEVICES) || !Feature.DEVICES.existsInFormat(format)) {
      return Optional.empty();
    }
    String names =
        view.services().entrySet().stream()
            .filter(
                each ->
                    startableSpecs(view, each.getKey(), each.getValue().value())
                        .anyMatch(DeviceLabel::isRequested))
            .map(each -> each.getValue().value().name())
            .sorted()
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : refusal(
            ("these services would gain devices of their hosts: %s (expected: no container label %2$s"
                    + " in a spec, a previous spec or a task; run 'docker service update"
                    + " --container-label-rm %2$s', then 'docker service update --force')")
                .formatted(names, DeviceLabel.LABEL));
  }

  /** Returns the specs from which a container may be created without another permission check. */
  static Stream<TaskSpec> startableSpecs(SwarmView view, ServiceId id, Service service) {
    return Stream.concat(
        Stream.concat(Stream.of(service.spec()), Stream.ofNullable(service.previousSpec()))
            .flatMap(spec -> Stream.ofNullable(spec.taskTemplate())),
        view.tasksOf(id).stream()
            .flatMap(task -> view.task(task).stream())
            .map(Versioned::value)
            .filter(task -> !task.state().isTerminal())
            .map(Task::spec));
  }

  private static Optional<Rejection> refusal(String message) {
    return Optional.of(SpecFault.ofManager(Rejection.Code.FAILED_PRECONDITION, message));
  }
}
