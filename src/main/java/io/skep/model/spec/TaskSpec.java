package io.skep.model.spec;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The template for the tasks of a service. */
@DockerJson
public record TaskSpec(
    @Nullable ContainerSpec containerSpec,
    @Nullable PluginSpec pluginSpec,
    @Nullable NetworkAttachmentSpec networkAttachmentSpec,
    @Nullable ResourceRequirements resources,
    @Nullable RestartPolicy restartPolicy,
    @Nullable Placement placement,
    @Nullable List<NetworkAttachment> networks,
    @Nullable LogDriver logDriver,
    long forceUpdate,
    @Nullable String runtime) {
  public TaskSpec {
    networks = Immutable.list(networks);
  }

  public TaskSpec withPlacement(@Nullable Placement next) {
    return new TaskSpec(
        containerSpec,
        pluginSpec,
        networkAttachmentSpec,
        resources,
        restartPolicy,
        next,
        networks,
        logDriver,
        forceUpdate,
        runtime);
  }

  public TaskSpec withNetworks(@Nullable List<NetworkAttachment> next) {
    return new TaskSpec(
        containerSpec,
        pluginSpec,
        networkAttachmentSpec,
        resources,
        restartPolicy,
        placement,
        next,
        logDriver,
        forceUpdate,
        runtime);
  }

  public TaskSpec withLogDriver(@Nullable LogDriver next) {
    return new TaskSpec(
        containerSpec,
        pluginSpec,
        networkAttachmentSpec,
        resources,
        restartPolicy,
        placement,
        networks,
        next,
        forceUpdate,
        runtime);
  }

  public TaskSpec withRuntime(@Nullable String next) {
    return new TaskSpec(
        containerSpec,
        pluginSpec,
        networkAttachmentSpec,
        resources,
        restartPolicy,
        placement,
        networks,
        logDriver,
        forceUpdate,
        next);
  }

  public String image() {
    return containerSpec == null ? "" : Objects.requireNonNullElse(containerSpec.image(), "");
  }

  public TaskSpec withContainer(UnaryOperator<ContainerSpec> change) {
    return new TaskSpec(
        containerSpec == null ? null : change.apply(containerSpec),
        pluginSpec,
        networkAttachmentSpec,
        resources,
        restartPolicy,
        placement,
        networks,
        logDriver,
        forceUpdate,
        runtime);
  }

  public TaskSpec withForceUpdate(long next) {
    return new TaskSpec(
        containerSpec,
        pluginSpec,
        networkAttachmentSpec,
        resources,
        restartPolicy,
        placement,
        networks,
        logDriver,
        next,
        runtime);
  }
}
