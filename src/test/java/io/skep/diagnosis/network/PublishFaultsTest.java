package io.skep.diagnosis.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.address.PublishLabels;
import io.skep.model.address.PublishScope;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentAnswer.PortRoutes;
import io.skep.protocol.AgentQuestion.ReadPort;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A port that is published on addresses which no node has is a fault. */
final class PublishFaultsTest {
  private static final List<Peer> NODES =
      List.of(
          new Peer("n1", "n1", "192.0.2.1", 1, false, ""),
          new Peer("n2", "n2", "192.0.2.2", 2, false, ""));

  private final List<String> asked = new ArrayList<>();

  private static ServiceEndpoint service(String name, Map<String, String> labels) {
    List<PortConfig> ports =
        List.of(
            new PortConfig(null, "tcp", 80, 7000, null),
            new PortConfig(null, "udp", 80, 7001, null));
    return new ServiceEndpoint(name, name, Map.of(), Map.of(), ports, false, labels);
  }

  private static ServiceEndpoint on(String name, String addresses) {
    return service(name, Map.of(PublishLabels.ADDRESS, addresses));
  }

  /** Each of the nodes that answer has only its own address. */
  private List<String> problems(Set<String> answering, ServiceEndpoint... services) {
    return PublishFaults.of(
            List.of(services),
            NODES,
            (node, question, limit) -> {
              asked.add(node.value());
              InetAddress own = InetAddress.ofLiteral(node.value().replace("n", "192.0.2."));
              boolean has = new PublishScope(((ReadPort) question).blocks()).contains(own);
              return CompletableFuture.completedFuture(
                  Optional.<AgentAnswer>of(new PortRoutes(List.of(), List.of(), !has))
                      .filter(answer -> answering.contains(node.value())));
            })
        .stream()
        .map(NetworkFault::problem)
        .toList();
  }

  @Test
  void servicesWithTheSameMissingAddressAreOneFaultAndOneQuestion() {
    assertThat(problems(Set.of("n1", "n2"), on("web", "10.9.9.9"), on("db", "10.9.9.9")))
        .containsExactly(
            "db, web: a published port is closed, as no node has an address within 10.9.9.9");
    assertThat(asked).containsExactly("n1", "n2");
  }

  @Test
  void oneNodeWithTheAddressIsEnoughAndASilentOneMayHaveIt() {
    assertThat(problems(Set.of("n1", "n2"), on("web", "192.0.2.2"))).isEmpty();
    assertThat(problems(Set.of("n1"), on("web", "192.0.2.2"))).isEmpty();
  }

  @Test
  void nobodyIsAskedAboutPortsOnAllAddresses() {
    assertThat(problems(Set.of("n1", "n2"), service("web", Map.of()))).isEmpty();
    assertThat(asked).isEmpty();
  }

  @Test
  void aFaultyLabelThatAnEarlierReleaseStoredIsNamed() {
    assertThat(problems(Set.of("n1", "n2"), on("web", "private")))
        .containsExactly("web: a published port is closed, as its label is faulty");
  }
}
