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
final class DefaultRouteTest {
  @ParameterizedTest
  @CsvSource({
    "GATEWAY_NETWORK:0, 0",
    "GATEWAY_NETWORK:-3 NONE:9, -3",
    "NONE:0,",
    "GATEWAY_NETWORK:0 OWN_GATEWAY:0,",
    "GATEWAY_NETWORK:5 GATEWAY_NETWORK:0 OWN_GATEWAY:4, 5",
    "GATEWAY_NETWORK:0 OWN_GATEWAY:-1, 0",
    "GATEWAY_NETWORK:5 OWN_GATEWAY:0 OWN_GATEWAY:6,",
  })
  void onlyAnOpenOverlayThatNoOtherNetworkOutranksNeedsIt(
      String networks, @Nullable Integer wanted) {
    List<DefaultRoute> ways =
        Stream.of(networks.split(" "))
            .map(each -> each.split(":"))
            .map(
                parts ->
                    new DefaultRoute(
                        DefaultRoute.Kind.valueOf(parts[0]), Integer.parseInt(parts[1])))
            .toList();
    assertThat(DefaultRoute.gatewayPriority(ways))
        .isEqualTo(wanted == null ? OptionalInt.empty() : OptionalInt.of(wanted));
  }

  @Test
  void itComesBehindOverlaysOnlyWhereNoOtherNetworkHasADefaultRoute() {
    DefaultRoute overlay = new DefaultRoute(DefaultRoute.Kind.GATEWAY_NETWORK, 0);
    assertThat(DefaultRoute.lowerIfRoutesUnchanged(0, List.of(overlay))).isEqualTo(-1);
    assertThat(
            DefaultRoute.lowerIfRoutesUnchanged(
                0, List.of(overlay, new DefaultRoute(DefaultRoute.Kind.OWN_GATEWAY, -1))))
        .isZero();
    assertThat(
            DefaultRoute.lowerIfRoutesUnchanged(
                1, List.of(new DefaultRoute(DefaultRoute.Kind.GATEWAY_NETWORK, 1))))
        .isOne();
  }
}
