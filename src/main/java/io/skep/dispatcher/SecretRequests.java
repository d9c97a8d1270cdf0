package io.skep.dispatcher;

import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.Immutable;
import io.skep.model.OneOffNames;
import io.skep.model.SecretId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.SecretReference;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.secret.SecretRequest;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds a task's secrets that come from a driver plugin, and builds the driver requests. Their
 * numbers for modes and protocols are the values of SwarmKit's enums.
 */
final class SecretRequests {
  private SecretRequests() {}

  /** A secret with a driver. Its persistence ID, the key in the event log, is {@code secret|ID}. */
  record DriverSecret(String persistenceId, PayloadSpec spec) {
    String driver() {
      return Objects.requireNonNullElse(name(spec.driver()), "");
    }

    @Nullable String templating() {
      return name(spec.templating());
    }

    /** Returns the task's error message; {@code problem} completes "driver NAME ...". */
    String failure(String problem) {
      return "secret %s: driver %s %s".formatted(spec.name(), driver(), problem);
    }

    private static @Nullable String name(@Nullable LogDriver driver) { // any driver has this type
      return driver == null ? null : driver.name();
    }
  }

  /** Returns the task's secrets that have a driver, each once even if it is mounted twice. */
  static List<DriverSecret> driverSecrets(SwarmView view, AssignedTask task) {
    ContainerSpec container = task.spec().containerSpec();
    List<SecretReference> secrets = container == null ? null : container.secrets();
    if (secrets == null) {
      return List.of();
    }
    return secrets.stream()
        .map(each -> Objects.requireNonNullElse(each.secretId(), ""))
        .filter(id -> !id.isEmpty())
        .distinct()
        .flatMap(
            id ->
                Optional.ofNullable(view.shared().secrets().get(new SecretId(id)))
                    .map(entry -> entry.value().spec())
                    .filter(PayloadSpec::hasDriver)
                    .map(spec -> new DriverSecret(EntityKind.SECRET.persistenceId(id), spec))
                    .stream())
        .toList();
  }

  /**
   * Returns the request for a secret. A new version that {@code skep deploy} created uses the name
   * of the original secret, and a {@code skep run} task uses the service that it was run from,
   * because the driver knows only those names. {@code storedTask} has all ports; {@code task}, the
   * copy for the node, may omit some.
   */
  static SecretRequest of(DriverSecret secret, AssignedTask task, Task storedTask) {
    ContainerSpec container = Objects.requireNonNull(task.spec().containerSpec());
    Map<String, String> labels = Immutable.sortedOrEmpty(secret.spec().labels());
    return new SecretRequest(
        labels.getOrDefault(PayloadSpec.VERSION_OF_LABEL, String.valueOf(secret.spec().name())),
        labels,
        container.hostname(),
        OneOffNames.realServiceId(task.serviceId()).value(),
        OneOffNames.realServiceName(task.serviceName()),
        task.serviceLabels(),
        task.id().value(),
        task.name(),
        container.image(),
        task.nodeId().value(),
        endpoint(storedTask.endpoint()));
  }

  private static SecretRequest.@Nullable Endpoint endpoint(@Nullable EndpointSpec spec) {
    if (spec == null) {
      return null;
    }
    List<PortConfig> ports = Objects.requireNonNullElse(spec.ports(), List.of());
    return new SecretRequest.Endpoint(
        "dnsrr".equals(spec.mode()) ? 1 : 0, ports.stream().map(SecretRequests::port).toList());
  }

  private static SecretRequest.Port port(PortConfig port) {
    int protocol =
        switch (Objects.requireNonNullElse(port.protocol(), "")) {
          case "udp" -> 1;
          case "sctp" -> 2;
          default -> 0;
        };
    return new SecretRequest.Port(
        port.name(),
        protocol,
        port.targetPort(),
        port.publishedPort(),
        "host".equals(port.publishMode()) ? 1 : 0);
  }
}
