package io.skep.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.network.NetworkCommand.AttachContainer;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.network.NetworkEvent.ContainerAttached;
import io.skep.entity.network.NetworkEvent.ContainerDetached;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.Life;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nobody gets an address that another one has, or has just had. */
final class AddressReservationsTest {
  private static final NetworkId BACK = new NetworkId("back");

  /** Room for five containers beside the gateway. */
  private static final String SUBNET = "10.0.1.0/29";

  private final AddressReservations reservations = new AddressReservations();
  private SwarmView view = SwarmView.empty();
  private Instant now = Life.START;

  @BeforeEach
  void aSmallNetwork() {
    happens(
        new NetworkEvent.NetworkCreated(
            new NetworkSpec(
                "back",
                null,
                "overlay",
                null,
                false,
                true,
                false,
                false,
                "default",
                null,
                List.of(new IpamPool(SUBNET, null, null, null)),
                false,
                null)));
  }

  private void happens(Object event) {
    Meta meta = new Meta(now, Principal.system("test"), Cause.event(1));
    view =
        view.apply(new LoggedEvent(view.index() + 1, "network|back", new Recorded<>(meta, event)));
  }

  private static ContainerEndpoint container(String name, @Nullable String address) {
    return new ContainerEndpoint(name, new NodeId("n1"), name, List.of(), address);
  }

  /** Returns the address that a command gets; its event is not applied yet. */
  private String asked(String name, @Nullable String address) {
    AtomicReference<String> got = new AtomicReference<>("");
    CompletableFuture<CommandResult> outcome =
        reservations.allocateForContainer(
            () -> view,
            BACK,
            new AttachContainer(container(name, address)),
            now,
            command -> {
              got.set(String.valueOf(command.endpoint().address()));
              return new CompletableFuture<>();
            });
    return outcome.isDone() ? ((CommandResult.Refused) outcome.join()).why().message() : got.get();
  }

  @Test
  void commandsAtTheSameTimeGetDifferentAddresses() {
    assertThat(List.of(asked("a", null), asked("b", null), asked("c", "10.0.1.6")))
        .containsExactly("10.0.1.2/29", "10.0.1.3/29", "10.0.1.6/29");
    assertThat(asked("d", "10.0.1.6")).isEqualTo("address 10.0.1.6 is not free in network back");
  }

  @Test
  void aFullNetworkIsNamed() {
    for (int i = 2; i < 7; i++) {
      happens(new ContainerAttached(container("c" + i, "10.0.1." + i + "/29")));
    }
    assertThat(asked("one-more", null)).isEqualTo("no address left in back, " + SUBNET);
    happens(new ContainerDetached("c4"));
    assertThat(asked("one-more", null)).isEqualTo("10.0.1.4/29");
  }

  /** Connections and DNS answers may still lead to its last holder. */
  @Test
  void anAddressRestsAfterItWasReleased() {
    happens(new ContainerAttached(container("a", "10.0.1.4/29")));
    happens(new ContainerAttached(container("b", "10.0.1.3/29")));
    happens(new ContainerDetached("a"));
    assertThat(asked("c", null)).isEqualTo("10.0.1.5/29");
    now = now.plus(Duration.ofMinutes(3));
    assertThat(asked("d", null)).isEqualTo("10.0.1.4/29");
  }
}
