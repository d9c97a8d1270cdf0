package io.skep.orchestrator.oneoff;

import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Healthcheck;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.node.Resources;
import io.skep.model.stack.StackSpec;
import io.skep.state.Endpoints;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Derives the spec of a one-off task ({@code skep run}) from the spec of its service. */
final class OneOffSpec {
  private static final Healthcheck NO_HEALTHCHECK = new Healthcheck(List.of("NONE"), 0, 0, 0, 0, 0);
  private static final RestartPolicy NO_RESTART = new RestartPolicy("none", null, null, null);

  /** As with an exec, only the client gets the output, because it may be a database dump. */
  private static final LogDriver NO_LOG = new LogDriver("none", null);

  private OneOffSpec() {}

  /** The service must run containers. A null node leaves the choice to the scheduler. */
  static TaskSpec of(ServiceSpec service, RunRequest run, @Nullable NodeId node) {
    TaskSpec template = Objects.requireNonNull(service.taskTemplate());
    return new TaskSpec(
        container(Objects.requireNonNull(template.containerSpec()), run),
        null,
        null,
        resources(template.resources()),
        NO_RESTART,
        placement(template.placement(), node),
        Endpoints.networks(service).stream()
            .map(each -> new NetworkAttachment(each.target(), null, each.driverOpts()))
            .toList(),
        run.detach() ? template.logDriver() : NO_LOG,
        0,
        template.runtime());
  }

  private static ContainerSpec container(ContainerSpec base, RunRequest run) {
    return new ContainerSpec(
        base.image(),
        labels(base, run),
        // whether cmd is passed to the entrypoint
        run.withEntrypoint() ? base.command() : run.cmd(),
        run.withEntrypoint() ? run.cmd() : null,
        null, // No hostname, or clients on the networks could resolve that name to this task.
        environment(base, run),
        run.workingDir().isEmpty() ? base.dir() : run.workingDir(),
        run.user().isEmpty() ? base.user() : run.user(),
        base.groups(),
        base.privileges(),
        !run.noInit(),
        run.tty() ? "SIGHUP" : "SIGTERM", // Interactive shells ignore SIGTERM.
        run.tty(),
        run.attachStdin(),
        base.readOnly(),
        base.mounts(),
        base.stopGracePeriod(),
        NO_HEALTHCHECK,
        base.hosts(),
        base.dnsConfig(),
        base.secrets(),
        base.configs(),
        base.isolation(),
        base.sysctls(),
        base.capabilityAdd(),
        base.capabilityDrop(),
        base.ulimits(),
        base.oomScoreAdj());
  }

  /** Drops labels, because a proxy may route by them. Keeps Skep's, as some restrict the task. */
  private static Map<String, String> labels(ContainerSpec base, RunRequest run) {
    Map<String, String> labels = new TreeMap<>(Immutable.sortedOrEmpty(base.labels()));
    labels
        .keySet()
        .removeIf(key -> !key.startsWith("io.skep.") && !key.equals(StackSpec.NAMESPACE));
    labels.put(OneOffNames.LABEL, mode(run));
    if (run.tty() && !run.consoleSize().isEmpty()) {
      labels.put(
          OneOffNames.CONSOLE_LABEL,
          run.consoleSize().getFirst() + "x" + run.consoleSize().getLast());
    }
    return labels;
  }

  static String mode(RunRequest run) {
    return run.detach() ? OneOffNames.DETACHED : OneOffNames.ATTACHED;
  }

  private static List<String> environment(ContainerSpec base, RunRequest run) {
    Map<String, String> byName = new LinkedHashMap<>();
    Objects.requireNonNullElse(base.env(), List.<String>of())
        .forEach(variable -> byName.put(RunRequest.nameOf(variable), variable));
    for (String variable : run.env()) {
      String name = RunRequest.nameOf(variable);
      // Escape "{{", because the node expands templates in values.
      byName.put(name, name + variable.substring(name.length()).replace("{{", "{{\"{{\"}}"));
    }
    return List.copyOf(byName.values());
  }

  /** Reserves only devices (generic resources): the node may not fit a second full reservation. */
  private static @Nullable ResourceRequirements resources(@Nullable ResourceRequirements base) {
    if (base == null || base.reservations() == null) {
      return base;
    }
    return new ResourceRequirements(
        base.limits(),
        new Resources(0, 0, base.reservations().genericResources()),
        base.swapBytes(),
        base.memorySwappiness());
  }

  private static Placement placement(@Nullable Placement base, @Nullable NodeId node) {
    List<String> constraints = new ArrayList<>();
    if (base != null && base.constraints() != null) {
      constraints.addAll(base.constraints());
    }
    if (node != null) {
      constraints.add("node.id==" + node);
    }
    return new Placement(constraints, null, 0, base == null ? null : base.platforms());
  }
}
