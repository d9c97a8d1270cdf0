package io.skep.command.admission;

import static io.skep.command.admission.StorageFormatRulesTest.logged;
import static io.skep.command.admission.StorageFormatRulesTest.swarm;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DeviceRulesTest {
  private static final ServiceId ID = new ServiceId("s");
  private static final ClusterCommand FINISH = new ClusterCommand.FinishUpgrade(3);

  @Test
  void aNewLabelNeedsTheThirdFormatAndAValidValue() {
    assertThat(verdict(swarm(2), new CreateService(spec("/dev/fuse")))).contains("upgrade finish");
    assertThat(verdict(swarm(3), new CreateService(spec("fuse")))).contains("\"fuse\" (expected");
    assertThat(verdict(swarm(3), new CreateService(spec("/dev/fuse")))).isEmpty();
  }

  @Test
  void aLabelOfAnEarlierReleaseHoldsUpTheUpgradeWhileAFailedUpdateCouldRestoreIt() {
    SwarmView stored =
        swarm(2).apply(logged(2, "service|s", new ServiceEvent.ServiceCreated(spec("/dev/fuse"))));
    SwarmView once =
        stored.apply(logged(3, "service|s", new ServiceEvent.ServiceUpdated(spec(""))));
    SwarmView twice =
        once.apply(logged(4, "service|s", new ServiceEvent.ServiceUpdated(spec(" "))));

    assertThat(verdict(stored, new ServiceCommand.UpdateService(spec("/dev/fuse"), 1))).isEmpty();
    assertThat(StorageFormatRules.check(stored, FINISH).orElseThrow().message())
        .contains("hosts: web (");
    assertThat(StorageFormatRules.check(once, FINISH)).isPresent();
    assertThat(ServiceRules.forAutoRollback(once, ID).verdict().apply(once)).isPresent();
    assertThat(StorageFormatRules.check(twice, FINISH)).isEmpty();
  }

  private static String verdict(SwarmView view, ServiceCommand command) {
    return ServiceRules.of(view, ID, command)
        .verdict()
        .apply(view)
        .map(Rejection::message)
        .orElse("");
  }

  private static ServiceSpec spec(String devices) {
    Map<String, ?> container = Map.of("Image", "a", "Labels", Map.of(DeviceLabel.LABEL, devices));
    return new ObjectMapper()
        .convertValue(
            Map.of("Name", "web", "TaskTemplate", Map.of("ContainerSpec", container)),
            ServiceSpec.class);
  }
}
