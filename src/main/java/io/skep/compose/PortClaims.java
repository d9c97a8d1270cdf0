package io.skep.compose;

import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Tracks which service of a Compose file owns each published port, and picks a port from a range:
 * Compose publishes one free port of a range, whereas a stack file publishes all.
 */
final class PortClaims {
  private record Port(long number, String protocol) {}

  private record Claim(String serviceName, long target, boolean inHostMode) {}

  private final Project project;
  private final Map<Port, Claim> claims = new HashMap<>();

  /** Claims the file's single ports first, and then the ports of the deployed services. */
  PortClaims(Project project, Networks networks) {
    this.project = project;
    if (!project.usesSkep05Rules()) { // A stack file, or rules from before Skep 0.5.0.
      return;
    }
    for (Value service : project.model().get("services").entries()) {
      if (networks.publishesPorts(service)) {
        service.get("ports").items().forEach(item -> claimSingle(service, item));
      }
    }
    project.deployed().services().forEach(this::claimDeployed);
  }

  private void claimSingle(Value service, Value item) {
    Value published = item.get("published");
    if (published.text().matches("[1-9]\\d{0,4}")) {
      Claim own = claimOf(service, item);
      Claim first = claims.computeIfAbsent(port(item, Long.parseLong(published.text())), _ -> own);
      // Two services may share a port in host mode, because they can be on different nodes.
      if (!first.serviceName().equals(own.serviceName())
          && !(first.inHostMode() && own.inHostMode())) {
        // reports an error, with what was expected
        published.refuse("not that of " + first.serviceName(), KnownDifference.SHARED_PORT);
      }
    }
  }

  private void claimDeployed(String service, ServiceSpec spec) {
    for (PortConfig port :
        Optional.ofNullable(spec.endpointSpec()).map(EndpointSpec::ports).orElse(List.of())) {
      claims.putIfAbsent(
          new Port(port.publishedPort(), String.valueOf(port.protocol())),
          new Claim(service, port.targetPort(), "host".equals(port.publishMode())));
    }
  }

  /** Returns the port in the range that the service already has, or else the first free one. */
  OptionalLong choose(Value service, Value item, int first, int last) {
    Claim own = claimOf(service, item);
    OptionalLong chosen =
        LongStream.concat(
                LongStream.rangeClosed(first, last)
                    .filter(number -> own.equals(claims.get(port(item, number)))),
                LongStream.rangeClosed(first, last).filter(number -> isFree(port(item, number))))
            .findFirst();
    chosen.ifPresent(number -> claims.put(port(item, number), own));
    return chosen;
  }

  private boolean isFree(Port port) {
    return !claims.containsKey(port) && !project.deployed().swarm().ports().contains(port.number());
  }

  private Claim claimOf(Value service, Value item) {
    return new Claim(
        project.serviceName(service.key()),
        item.get("target").number(1, Ports.MAX_PORT),
        item.get("mode").text().equalsIgnoreCase("host"));
  }

  private static Port port(Value item, long number) {
    return new Port(number, item.get("protocol").textOr("tcp").toLowerCase(Locale.ROOT));
  }
}
