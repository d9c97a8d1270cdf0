package io.skep.command.admission;

import static io.skep.command.admission.StorageFormatRulesTest.logged;
import static io.skep.command.admission.StorageFormatRulesTest.swarm;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class ContainerOptionRulesTest {
  private static final ServiceId ID = new ServiceId("s");
  private static final ClusterCommand FINISH = new ClusterCommand.FinishUpgrade(4);

  @Test
  void anOptionNeedsTheFourthFormatAndAValidValue() {
    assertThat(verdict(swarm(3), new CreateService(spec("pid", "host"))))
        .contains("upgrade finish");
    assertThat(verdict(swarm(4), new CreateService(spec("pid", "a")))).contains("\"a\" (expected");
    assertThat(verdict(swarm(4), new CreateService(spec("ip", "10.0.0.2"))))
        .contains("--aux-address");
    assertThat(verdict(swarm(4), new CreateService(spec("pid", "host")))).isEmpty();
  }

  @Test
  void aLabelOfAnEarlierReleaseHoldsUpTheUpgrade() {
    SwarmView stored =
        swarm(3)
            .apply(
                logged(
                    2, "service|s", new ServiceEvent.ServiceCreated(spec("privileged", "true"))));

    assertThat(StorageFormatRules.check(stored, FINISH).orElseThrow().message())
        .contains("options: web (");
    assertThat(StorageFormatRules.check(swarm(3), FINISH)).isEmpty();
  }

  /** The plan refused the address, as its trial network with IPv6 has no allocation. */
  @Test
  void aFixedAddressIsOneThatTheNetworkReserves() {
    NetworkSpec network =
        new NetworkSpec(
            "n",
            null,
            "overlay",
            null,
            false,
            false,
            false,
            true,
            null,
            null,
            List.of(
                new IpamPool("10.1.0.0/24", null, null, Map.of("web", "10.1.0.2")),
                new IpamPool("fd00::/64", null, null, null)),
            false,
            null);
    SwarmView view =
        swarm(4).apply(logged(2, "network|n", new NetworkEvent.NetworkCreated(network)));
    Function<String, Optional<Rejection>> verdict =
        ip ->
            ContainerOptionRules.check(
                view,
                ID,
                null,
                spec("ip", ip).withNetworks(List.of(new NetworkAttachment("n", null, null))));

    assertThat(verdict.apply("10.1.0.2")).isEmpty();
    assertThat(verdict.apply("10.1.0.3")).isPresent();
  }

  private static String verdict(SwarmView view, ServiceCommand command) {
    return ServiceRules.of(view, ID, command)
        .verdict()
        .apply(view)
        .map(Rejection::message)
        .orElse("");
  }

  private static ServiceSpec spec(String option, String value) {
    Map<String, ?> container =
        Map.of("Image", "a", "Labels", Map.of("io.skep.option." + option, value));
    return new ObjectMapper()
        .convertValue(
            Map.of("Name", "web", "TaskTemplate", Map.of("ContainerSpec", container)),
            ServiceSpec.class);
  }
}
