package io.skep.orchestrator.oneoff;

import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.OneOff;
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
  private static final Healthcheck NO_CHECK = new Healthcheck(List.of("NONE"), 0, 0, 0, 0, 0);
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

  private static ContainerSpec container(ContainerSpec own, RunRequest run) {
    return new ContainerSpec(
        own.image(),
        labels(own, run),
        run.withEntrypoint() ? own.command() : run.cmd(),
        run.withEntrypoint() ? run.cmd() : null,
        null, // No hostname, or clients on the networks could resolve that name to this task.
        environment(own, run),
        run.workingDir().isEmpty() ? own.dir() : run.workingDir(),
        run.user().isEmpty() ? own.user() : run.user(),
        own.groups(),
        own.privileges(),
        !run.noInit(),
        run.tty() ? "SIGHUP" : "SIGTERM", // Interactive shells ignore SIGTERM.
        run.tty(),
        run.attachStdin(),
        own.readOnly(),
        own.mounts(),
        own.stopGracePeriod(),
        NO_CHECK,
        own.hosts(),
        own.dnsConfig(),
        own.secrets(),
        own.configs(),
        own.isolation(),
        own.sysctls(),
        own.capabilityAdd(),
        own.capabilityDrop(),
        own.ulimits(),
        own.oomScoreAdj());
  }

  /** Drops labels, because a proxy may route by them. Keeps Skep's, as some restrict the task. */
  private static Map<String, String> labels(ContainerSpec own, RunRequest run) {
    Map<String, String> labels = new TreeMap<>(Immutable.sortedOrEmpty(own.labels()));
    labels
        .keySet()
        .removeIf(key -> !key.startsWith("io.skep.") && !key.equals(StackSpec.NAMESPACE));
    labels.put(OneOff.LABEL, mode(run));
    if (run.tty() && !run.consoleSize().isEmpty()) {
      labels.put(OneOff.CONSOLE, run.consoleSize().getFirst() + "x" + run.consoleSize().getLast());
    }
    return labels;
  }

  static String mode(RunRequest run) {
    return run.detach() ? OneOff.DETACHED : OneOff.ATTACHED;
  }

  private static List<String> environment(ContainerSpec own, RunRequest run) {
    Map<String, String> byName = new LinkedHashMap<>();
    Objects.requireNonNullElse(own.env(), List.<String>of())
        .forEach(variable -> byName.put(RunRequest.nameOf(variable), variable));
    for (String variable : run.env()) {
      String name = RunRequest.nameOf(variable);
      // Escape "{{", because the node expands templates in values.
      byName.put(name, name + variable.substring(name.length()).replace("{{", "{{\"{{\"}}"));
    }
    return List.copyOf(byName.values());
  }

  /** Reserves only devices, because the node may not fit a large service's reservation twice. */
  private static @Nullable ResourceRequirements resources(@Nullable ResourceRequirements own) {
    if (own == null || own.reservations() == null) {
      return own;
    }
    return new ResourceRequirements(
        own.limits(),
        new Resources(0, 0, own.reservations().genericResources()),
        own.swapBytes(),
        own.memorySwappiness());
  }

  private static Placement placement(@Nullable Placement own, @Nullable NodeId node) {
    List<String> constraints = new ArrayList<>();
    if (own != null && own.constraints() != null) {
      constraints.addAll(own.constraints());
    }
    if (node != null) {
      constraints.add("node.id==" + node);
    }
    return new Placement(constraints, null, 0, own == null ? null : own.platforms());
  }
}
