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
public record HttpsEntrance(String service, List<String> addresses) {
  private static final int PORT = 443;

  /** Returns empty if no service publishes the port. */
  public static Optional<HttpsEntrance> of(SwarmView view) {
    return view.services().entrySet().stream()
        .flatMap(
            entry ->
                Endpoints.ports(entry.getValue().value().spec()).stream()
                    .filter(port -> port.publishedPort() == PORT && "tcp".equals(port.protocol()))
                    .map(
                        _ ->
                            new HttpsEntrance(
                                entry.getValue().value().name(), addresses(view, entry.getKey()))))
        .min(Comparator.comparing(HttpsEntrance::service));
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
    HttpsEntrance entrance = of(view).orElse(null);
    if (entrance == null) {
      return ServedCertificate.unreachable("no service publishes port " + PORT);
    }
    return entrance.addresses.isEmpty()
        ? ServedCertificate.unreachable("no task of " + entrance.service + " runs")
        : CertificateProbe.ask(
            new InetSocketAddress(entrance.addresses.getFirst(), PORT), domain, now);
  }
}
