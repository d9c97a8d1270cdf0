package io.skep.diagnosis.https;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.state.Endpoints;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The service that publishes port 443, and the addresses of ready nodes with its tasks. */
public record HttpsEndpoint(String service, List<String> addresses) {
  private static final int HTTPS_PORT = 443;

  public static Optional<HttpsEndpoint> of(SwarmView view) {
    return view.services().entrySet().stream()
        .flatMap(
            entry ->
                Endpoints.ports(entry.getValue().value().spec()).stream()
                    .filter(
                        port -> port.publishedPort() == HTTPS_PORT && "tcp".equals(port.protocol()))
                    .map(
                        _ ->
                            new HttpsEndpoint(
                                entry.getValue().value().name(), addresses(view, entry.getKey()))))
        .min(Comparator.comparing(HttpsEndpoint::service));
  }

  /** Uses the nodes with running tasks, which works in both ingress and host mode. */
  private static List<String> addresses(SwarmView view, ServiceId id) {
    return view.tasksOf(id).stream()
        .sorted()
        .map(task -> view.task(task).orElseThrow().value())
        .filter(Task::isRunning)
        .flatMap(task -> Stream.ofNullable(task.nodeId()))
        .filter(node -> view.node(node).filter(it -> it.value().isReady()).isPresent())
        .map(node -> new LocalData(view).host(node).address())
        .toList();
  }

  /** Fetches the certificate that the swarm serves for a domain; blocks for a few seconds. */
  public static ServedCertificate certificate(SwarmView view, String domain, Instant now) {
    HttpsEndpoint endpoint = of(view).orElse(null);
    if (endpoint == null) {
      return ServedCertificate.unreachable("no service publishes port " + HTTPS_PORT);
    }
    return endpoint.addresses.isEmpty()
        ? ServedCertificate.unreachable("no task of " + endpoint.service + " runs")
        : CertificateProbe.fetch(
            new InetSocketAddress(endpoint.addresses.getFirst(), HTTPS_PORT), domain, now);
  }
}
