package io.skep.orchestrator.deploy.draft;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When a deployment warns of a network that exists. */
final class NetworkDifferencesTest {
  private static final NetworkSpec IMPORTED =
      network(
          Map.of(NetworkSpec.VXLANS_OPTION, "4097"),
          "default",
          new IpamPool("10.0.1.0/24", null, "10.0.1.1", null));

  @Test
  void whatTheOldSwarmChoseIsNoDifference() {
    assertThat(NetworkDifferences.between(IMPORTED, network(null, null))).isEmpty();
    assertThat(NetworkDifferences.between(IMPORTED, network(null, null, pool("10.0.1.0/24"))))
        .isEmpty();
  }

  @Test
  void whatTheFileAsksForIsNamed() {
    NetworkSpec declared = network(Map.of("encrypted", ""), null, pool("10.0.2.0/24"));
    assertThat(NetworkDifferences.between(IMPORTED, declared))
        .containsExactly("driver_opts", "ipam");
  }

  private static IpamPool pool(String subnet) {
    return new IpamPool(subnet, null, null, null);
  }

  private static NetworkSpec network(Map<String, String> options, String ipam, IpamPool... pools) {
    return new NetworkSpec(
        "n",
        null,
        "overlay",
        options,
        false,
        false,
        false,
        false,
        ipam,
        null,
        List.of(pools),
        false,
        null);
  }
}
