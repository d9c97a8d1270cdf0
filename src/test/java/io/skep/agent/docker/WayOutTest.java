package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a container joins the gateway network. */
final class WayOutTest {
  @ParameterizedTest
  @CsvSource({
    "GATEWAY:0, 0",
    "GATEWAY:-3 CLOSED:9, -3",
    "CLOSED:0,",
    "GATEWAY:0 OWN:0,",
    "GATEWAY:5 GATEWAY:0 OWN:4, 5",
    "GATEWAY:0 OWN:-1, 0",
    "GATEWAY:5 OWN:0 OWN:6,",
  })
  void onlyAnOpenOverlayThatNoOtherNetworkOutranksNeedsIt(
      String networks, @Nullable Integer wanted) {
    List<WayOut> ways =
        Stream.of(networks.split(" "))
            .map(each -> each.split(":"))
            .map(parts -> new WayOut(WayOut.Kind.valueOf(parts[0]), Integer.parseInt(parts[1])))
            .toList();
    assertThat(WayOut.gatewayPriority(ways))
        .isEqualTo(wanted == null ? OptionalInt.empty() : OptionalInt.of(wanted));
  }

  @Test
  void itComesBehindOverlaysOnlyWhereNoOtherNetworkHasADefaultRoute() {
    WayOut overlay = new WayOut(WayOut.Kind.GATEWAY, 0);
    assertThat(WayOut.behindOverlays(0, List.of(overlay))).isEqualTo(-1);
    assertThat(WayOut.behindOverlays(0, List.of(overlay, new WayOut(WayOut.Kind.OWN, -1))))
        .isZero();
    assertThat(WayOut.behindOverlays(1, List.of(new WayOut(WayOut.Kind.GATEWAY, 1)))).isOne();
  }
}
