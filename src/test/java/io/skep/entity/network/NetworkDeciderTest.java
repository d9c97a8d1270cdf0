package io.skep.entity.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.network.NetworkCommand.ObserveContainer;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.network.NetworkEvent.NetworkRemoved;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ObjectRejection.NameTaken;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.ObservedContainer;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.spec.NetworkSpec;
import io.skep.testdata.Life;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of a network. */
final class NetworkDeciderTest {
  private static final NetworkSpec INGRESS = NetworkSpec.initial().getFirst();
  private static final NetworkSpec HOST = NetworkSpec.initial().get(1);

  private final Life<NetworkCommand, NetworkEvent, Network> network =
      new Life<>(new NetworkDecider("n1"));

  @Test
  void isMadeOnceAndGoneOnce() {
    assertThat(network.tell(new RemoveNetwork()))
        .isEqualTo(Decision.refuse(new NotFound(EntityKind.NETWORK, "n1")));
    assertThat(network.tell(new CreateNetwork(INGRESS)))
        .isEqualTo(Decision.accept(new NetworkCreated(INGRESS)));
    assertThat(network.state()).isEqualTo(new Network(INGRESS, Life.START, false));
    assertThat(network.tell(new CreateNetwork(INGRESS))).isEqualTo(Decision.noChange());
    assertThat(network.tell(new CreateNetwork(HOST)))
        .isEqualTo(Decision.refuse(new NameTaken(EntityKind.NETWORK, "ingress")));

    assertThat(network.tell(new RemoveNetwork())).isEqualTo(Decision.accept(new NetworkRemoved()));
    assertThat(network.state().removed()).isTrue();
    assertThat(network.tell(new RemoveNetwork())).isEqualTo(Decision.noChange());
  }

  @Test
  void whatANodeSeesOfAConnectedContainerIsRecordedOnce() {
    network.tell(
        new CreateNetwork(
            new NetworkSpec(
                "back", null, "overlay", null, false, true, false, false, "default", null,
                List.of(), false, null)));
    ObservedContainer seen = new ObservedContainer("renamed", List.of("host"), true);
    assertThat(network.tell(new ObserveContainer("c", seen))).isEqualTo(Decision.noChange());

    NodeId node = new NodeId("n1");
    network.tell(
        new AttachContainer(
            new ContainerEndpoint("c", node, "first", List.of("alias"), "10.0.1.2/24")));
    network.tell(new ObserveContainer("c", seen));
    assertThat(network.state().containers().get("c"))
        .isEqualTo(
            new ContainerEndpoint("c", node, "renamed", List.of("alias"), "10.0.1.2/24", seen));
    assertThat(network.tell(new ObserveContainer("c", seen))).isEqualTo(Decision.noChange());
  }
}
