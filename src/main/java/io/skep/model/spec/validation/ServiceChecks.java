package io.skep.model.spec.validation;

import io.skep.model.address.PublishLabels;
import io.skep.model.constraint.Constraint;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.ImageTracking;
import io.skep.model.spec.Placement;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.ResolutionMode;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateDeadline;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates a service spec as Docker Swarm's managers do, in the same order and with the same
 * messages. Also checks the rollback config, generic resources and Skep's own labels.
 */
final class ServiceChecks {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9_-]*[a-zA-Z0-9])?");
  private static final int MAX_NAME_LENGTH = 63;

  private ServiceChecks() {}

  static Optional<SpecFault> check(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    return SpecFaults.first(
        () -> checkName(spec.name()),
        () -> task == null ? Optional.empty() : checkTask(task),
        () -> checkUpdateConfig("update", spec.updateConfig()),
        () -> checkUpdateConfig("rollback", spec.rollbackConfig()),
        () -> UpdateDeadline.validate(spec),
        () -> DataPolicy.validate(spec), // when a task may start without its volumes
        () -> DataHosts.validate(spec), // which hosts have existing volume data
        () -> DockerSocketLabels.validate(spec), // which API a mounted docker.sock reaches
        () -> checkEndpoint(spec.endpointSpec()),
        () -> PublishLabels.check(spec), // the host addresses of published ports
        () -> checkJob(spec),
        () -> Autoscaling.validate(spec),
        () -> ImageTracking.validate(spec)); // updates when the tag gets a new image
  }

  static Optional<SpecFault> checkName(@Nullable String given) {
    String name = given == null ? "" : given;
    return SpecFaults.first(
        () -> SpecFaults.invalidIf(name.isEmpty(), "name must be provided"),
        () ->
            SpecFaults.invalidIf(
                !NAME.matcher(name).matches(), "name must be valid as a DNS name component"),
        () ->
            SpecFaults.invalidIf(
                name.length() > MAX_NAME_LENGTH, "name must be 63 characters or fewer"));
  }

  private static Optional<SpecFault> checkTask(TaskSpec task) {
    return SpecFaults.first(
        () -> ResourceChecks.check(task.resources()),
        () -> checkRestartPolicy(task.restartPolicy()),
        () -> checkPlacement(task.placement()),
        () -> ReferenceChecks.check(task.containerSpec()),
        () -> ContainerChecks.check(task.containerSpec()));
  }

  private static Optional<SpecFault> checkRestartPolicy(@Nullable RestartPolicy policy) {
    if (policy == null) {
      return Optional.empty();
    }
    return SpecFaults.first(
        () ->
            SpecFaults.invalidIf(
                isNegative(policy.delay()), "TaskSpec: restart-delay cannot be negative"),
        () ->
            SpecFaults.invalidIf(
                isNegative(policy.window()), "TaskSpec: restart-window cannot be negative"));
  }

  private static boolean isNegative(@Nullable Long number) {
    return number != null && number < 0;
  }

  private static Optional<SpecFault> checkPlacement(@Nullable Placement placement) {
    try {
      Constraint.parseAll(placement == null ? null : placement.constraints());
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      String message = e.getMessage();
      return Optional.of(SpecFault.withoutGrpcCode(message == null ? "bad constraint" : message));
    }
  }

  private static Optional<SpecFault> checkUpdateConfig(String kind, @Nullable UpdateConfig config) {
    if (config == null) {
      return Optional.empty();
    }
    double ratio = config.maxFailureRatio();
    return SpecFaults.first(
        () ->
            SpecFaults.invalidIf(
                config.delay() < 0, "TaskSpec: " + kind + "-delay cannot be negative"),
        () ->
            SpecFaults.invalidIf(
                config.monitor() < 0, "TaskSpec: " + kind + "-monitor cannot be negative"),
        () ->
            SpecFaults.invalidIf(
                !(ratio >= 0 && ratio <= 1),
                "TaskSpec: " + kind + "-maxfailureratio cannot be less than 0 or bigger than 1"));
  }

  private record PublishedPort(long port, @Nullable String protocol) {}

  private static Optional<SpecFault> checkEndpoint(@Nullable EndpointSpec endpoint) {
    List<PortConfig> ports = endpoint == null ? null : endpoint.ports();
    if (endpoint == null || ports == null) {
      return Optional.empty();
    }
    Set<PublishedPort> seen = new HashSet<>();
    for (PortConfig port : ports) {
      if (ResolutionMode.DNSRR.is(endpoint.mode()) && PublishMode.INGRESS.is(port.publishMode())) {
        return Optional.of(
            SpecFault.invalid(
                "EndpointSpec: port published with ingress mode can't be used with dnsrr mode"));
      }
      if (port.publishedPort() != 0
          && !seen.add(new PublishedPort(port.publishedPort(), port.protocol()))) {
        return Optional.of(SpecFault.invalid("EndpointSpec: duplicate published ports provided"));
      }
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> checkJob(ServiceSpec spec) {
    ServiceMode mode = spec.mode();
    boolean job = mode != null && (mode.replicatedJob() != null || mode.globalJob() != null);
    return SpecFaults.invalidIf(
        job && spec.updateConfig() != null, "Jobs may not have an update config");
  }
}
