package io.skep.command.admission;

import io.skep.entity.service.Service;
import io.skep.model.Feature;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.state.Endpoints;
import io.skep.state.FixedAddresses;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates the {@link ContainerOption}s (container settings given as labels) of a service. Setting
 * one needs rights, but earlier releases let anybody store these labels. So the upgrade to the
 * storage format that honours them is refused while any service has one.
 */
final class ContainerOptionRules {
  private ContainerOptionRules() {}

  /** Checks a spec that takes effect, including by rollback. */
  static Optional<Rejection> check(
      SwarmView view, ServiceId id, @Nullable Service before, ServiceSpec spec) {
    Map<ContainerOption, String> requested = ContainerOption.of(spec.taskTemplate());
    if (requested.isEmpty()) {
      return Optional.empty();
    }
    Optional<Feature> unsupported =
        requested.keySet().stream()
            .map(ContainerOption::feature)
            .filter(feature -> !view.supports(feature))
            .findFirst();
    if (unsupported.isPresent()) {
      // The storage format ignores these labels: accept unchanged ones, but no new ones.
      return before != null && requested.equals(ContainerOption.of(before.spec().taskTemplate()))
          ? Optional.empty()
          : unsupported.map(Feature::unsupportedRejection);
    }
    return ContainerOption.validate(requested)
        .or(() -> checkNoOtherNetwork(requested, spec))
        .or(
            () ->
                FixedAddresses.requestedBy(spec.taskTemplate()).stream()
                    .flatMap(ip -> checkFixedAddress(view, id, spec, ip).stream())
                    .findFirst())
        .map(Rejection.class::cast);
  }

  private static Optional<SpecFault> checkNoOtherNetwork(
      Map<ContainerOption, String> options, ServiceSpec spec) {
    return Optional.ofNullable(options.get(ContainerOption.NETWORK))
        .filter(
            _ ->
                !Endpoints.hasNoPortsOrNetworks(spec)
                    || options.containsKey(ContainerOption.LOCAL_NETWORKS))
        .map(
            value ->
                SpecFault.malformed(
                    "label %s: %s (expected: no networks and no published ports beside it)"
                        .formatted(ContainerOption.NETWORK.label(), value)));
  }

  /** The IP must be reserved in one of the service's networks, and used by no other service. */
  private static Optional<SpecFault> checkFixedAddress(
      SwarmView view, ServiceId id, ServiceSpec spec, String ip) {
    List<String> reserved =
        FixedAddresses.of(view.shared(), spec).stream().map(AllocatedAddress::ip).toList();
    Optional<String> expected =
        reserved.contains(ip)
            ? view.services().entrySet().stream()
                .filter(other -> !other.getKey().equals(id))
                .map(other -> other.getValue().value().spec().taskTemplate())
                .filter(other -> FixedAddresses.requestedBy(other).contains(ip))
                .findAny()
                .map(_ -> "one that no other service has")
            : Optional.of(
                "one that a network of the service reserves; create the network again, with"
                    + " --aux-address NAME="
                    + ip
                    + " unless the stack declares it");
    return expected.map(
        expectation ->
            SpecFault.malformed("fixed address: %s (expected: %s)".formatted(ip, expectation)));
  }

  /** Refuses an upgrade to a format that would activate the labels of a spec, or of a live task. */
  static Optional<Rejection> checkUpgrade(SwarmView view, int format) {
    if (view.supports(Feature.CONTAINER_OPTIONS)
        || !Feature.CONTAINER_OPTIONS.existsInFormat(format)) {
      return Optional.empty();
    }
    String names =
        view.services().entrySet().stream()
            .filter(
                each ->
                    DeviceRules.startableSpecs(view, each.getKey(), each.getValue().value())
                        .anyMatch(task -> !ContainerOption.of(task).isEmpty()))
            .map(each -> each.getValue().value().name())
            .sorted()
            .collect(Collectors.joining(", "));
    // true: reported as by a Swarm manager, so the API's message has the gRPC code.
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            SpecFault.ofManager(
                Rejection.Code.FAILED_PRECONDITION,
                ("these services would gain container options: %s (expected: no container label"
                        + " io.skep.option.* in a spec, a previous spec or a task; remove the labels, then run"
                        + " 'docker service update --force')")
                    .formatted(names)));
  }
}
