package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerRequest;
import io.skep.model.address.PublishLabels;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.ResourceLimits;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the resource limits of a container are sent to the engine, independent of the kernel. */
final class HostConfigJsonTest {

  /** The engine's value is the sum of memory and swap; a service specifies only the swap. */
  @ParameterizedTest
  @CsvSource({
    "1024, 20, '\"Memory\":4194304,\"MemorySwap\":4195328,\"MemorySwappiness\":20'",
    "0, 0, '\"Memory\":4194304,\"MemorySwap\":4194304,\"MemorySwappiness\":0'",
    "-1,, '\"Memory\":4194304,\"MemorySwap\":-1'",
    ",, '\"Memory\":4194304'",
  })
  void swapIsCarriedIntoTheContainer(
      @Nullable Long swap, @Nullable Long swappiness, String expected) throws Exception {
    ServiceSpec spec =
        EngineApi.JSON.readValue(
            "{\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"app\"}}}", ServiceSpec.class);
    ObjectNode host =
        HostConfigJson.of(
            new ContainerRequest(
                "a",
                Map.of(),
                Objects.requireNonNull(Objects.requireNonNull(spec.taskTemplate()).containerSpec()),
                new ResourceRequirements(new ResourceLimits(0, 4 << 20, 0), null, swap, swappiness),
                List.of(),
                null,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                false,
                List.of(),
                PublishLabels.NONE,
                DeviceLabel.NONE));
    host.retain("Memory", "MemorySwap", "MemorySwappiness");
    assertThat(host.toString()).isEqualTo("{" + expected + "}");
  }
}
