package io.skep.testdata;

import io.skep.agent.engine.ContainerRequest;
import io.skep.model.address.PublishLabels;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.orchestrator.oneoff.RunRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Requests of which tests vary only a few parts. */
public final class Requests {
  private Requests() {}

  /** A container without resources, ports, networks and files. */
  public static ContainerRequest container(
      String name, Map<String, String> labels, ContainerSpec spec) {
    return new ContainerRequest(
        name,
        labels,
        spec,
        null,
        List.of(),
        null,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        false,
        List.of(),
        PublishLabels.NONE,
        DeviceLabel.NONE);
  }

  /** A one-off command that runs {@code sh}. */
  public static RunRequest shell(@Nullable Long slot, boolean detach) {
    List<String> sh = List.of("sh");
    return new RunRequest(
        sh, List.of(), "", "", List.of(), slot, "", false, false, detach, false, false, null);
  }
}
