package io.skep.model.spec.validation;

import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.FailureAction;
import io.skep.model.spec.Placement;
import io.skep.model.spec.PlacementPreference;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ResolutionMode;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.RestartCondition;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.SpreadOver;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateOrder;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.DnsConfig;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles service specs as Docker Swarm does: validates them, normalizes them for storage, and
 * inserts defaults for display.
 */
public final class ServiceSpecs {
  private static final Set<String> ISOLATIONS = Set.of("default", "process", "hyperv");
  private static final long SECOND = 1_000_000_000L;
  private static final long STOP_GRACE = 10 * SECOND;

  private ServiceSpecs() {}

  /** Returns the first error that the Docker engine would find in a spec as the client sent it. */
  public static Optional<SpecFault> unreadable(ServiceSpec spec) {
    return ServiceConversion.check(spec);
  }

  /**
   * Returns the first error in a {@link #stored} spec that replaces {@code before} (null for a new
   * service). An unchanged schedule is not checked again, as an earlier release may have accepted
   * it.
   */
  public static Optional<SpecFault> invalid(@Nullable ServiceSpec before, ServiceSpec spec) {
    boolean stays = before != null && Schedule.isSame(before, spec);
    return StrictFields.fault(before, spec)
        .or(() -> OwnLabels.fault(before, spec))
        .or(() -> ServiceChecks.check(spec))
        .or(() -> stays ? Optional.empty() : Schedule.fault(spec));
  }

  /**
   * Returns the spec to put in a create or update command: the normalized spec, but with the
   * replica count unset if the service is autoscaled and the client sent no count.
   */
  public static ServiceSpec asked(ServiceSpec sent, ServiceSpec stored) {
    ServiceMode mode = sent.mode();
    Replicated replicated = mode == null ? null : mode.replicated();
    return Autoscaling.of(stored).isPresent()
            && (replicated == null || replicated.replicas() == null)
        ? stored.withMode(new ServiceMode(new Replicated(null), null, null, null))
        : stored;
  }

  /**
   * Whether the client read this spec from the swarm before sending it. Only such a spec names the
   * runtime, because {@link #stored} fills it in and a stack file cannot set it.
   */
  public static boolean wasRead(ServiceSpec sent) {
    TaskSpec task = sent.taskTemplate();
    return task != null && !SpecFaults.isEmpty(task.runtime());
  }

  /**
   * Returns the form in which Swarm stores a spec: mode, runtime, isolation and enum values are
   * filled in, all else stays as sent.
   *
   * @param name the name to use if the spec has none
   */
  public static ServiceSpec stored(ServiceSpec sent, String name) {
    return new ServiceSpec(
        SpecFaults.isEmpty(sent.name()) ? name : sent.name(),
        sent.labels(),
        stored(sent.taskTemplate()),
        stored(sent.mode()),
        stored(sent.updateConfig()),
        stored(sent.rollbackConfig()),
        sent.networks(),
        stored(sent.endpointSpec()));
  }

  private static @Nullable TaskSpec stored(@Nullable TaskSpec task) {
    if (task == null || task.containerSpec() == null) {
      return task;
    }
    ContainerSpec container = task.containerSpec();
    String isolation = container.isolation();
    return new TaskSpec(
        container.stored(
            isolation != null && ISOLATIONS.contains(isolation) ? isolation : "default"),
        null,
        null,
        task.resources(),
        stored(task.restartPolicy()),
        stored(task.placement()),
        task.networks(),
        task.logDriver(),
        task.forceUpdate(),
        "container");
  }

  private static @Nullable Placement stored(@Nullable Placement placement) {
    List<PlacementPreference> preferences = placement == null ? null : placement.preferences();
    return placement == null || preferences == null
        ? placement
        : new Placement(
            placement.constraints(),
            preferences.stream().flatMap(each -> spread(each.spread())).toList(),
            placement.maxReplicas(),
            placement.platforms());
  }

  private static Stream<PlacementPreference> spread(@Nullable SpreadOver over) {
    return over == null
        ? Stream.empty()
        : Stream.of(
            new PlacementPreference(new SpreadOver(SpecFaults.orEmpty(over.spreadDescriptor()))));
  }

  private static ServiceMode stored(@Nullable ServiceMode mode) {
    if (mode == null) {
      return new ServiceMode(new Replicated(1L), null, null, null);
    }
    if (mode.global() != null || mode.globalJob() != null) {
      return mode;
    }
    ReplicatedJob job = mode.replicatedJob();
    if (job != null) {
      long concurrent = or(job.maxConcurrent(), 1);
      ReplicatedJob whole = new ReplicatedJob(concurrent, or(job.totalCompletions(), concurrent));
      return new ServiceMode(null, null, whole, null);
    }
    Replicated replicated = mode.replicated();
    long replicas = replicated == null ? 1 : or(replicated.replicas(), 1);
    return new ServiceMode(new Replicated(replicas), null, null, null);
  }

  private static long or(@Nullable Long given, long otherwise) {
    return given == null ? otherwise : given;
  }

  private static @Nullable RestartPolicy stored(@Nullable RestartPolicy policy) {
    return policy == null
        ? null
        : new RestartPolicy(
            or(policy.condition(), RestartCondition.ANY.toString()),
            policy.delay(),
            or(policy.maxAttempts(), 0),
            policy.window());
  }

  private static @Nullable UpdateConfig stored(@Nullable UpdateConfig config) {
    return config == null
        ? null
        : new UpdateConfig(
            config.parallelism(),
            config.delay(),
            or(config.failureAction(), FailureAction.PAUSE.toString()),
            config.monitor(),
            config.maxFailureRatio(),
            or(config.order(), UpdateOrder.STOP_FIRST.toString()));
  }

  private static @Nullable EndpointSpec stored(@Nullable EndpointSpec endpoint) {
    if (endpoint == null) {
      return null;
    }
    List<PortConfig> ports = endpoint.ports();
    return new EndpointSpec(
        or(endpoint.mode(), ResolutionMode.VIP.toString()),
        ports == null ? null : ports.stream().map(ServiceSpecs::stored).toList());
  }

  private static PortConfig stored(PortConfig port) {
    String protocol = or(port.protocol(), "tcp").toLowerCase(Locale.ROOT);
    boolean onHost = PublishMode.HOST.is(or(port.publishMode(), "").toLowerCase(Locale.ROOT));
    return new PortConfig(
        port.name(),
        Set.of("tcp", "udp", "sctp").contains(protocol) ? protocol : "tcp",
        port.targetPort(),
        port.publishedPort(),
        (onHost ? PublishMode.HOST : PublishMode.INGRESS).toString());
  }

  private static String or(@Nullable String given, String otherwise) {
    return given == null || given.isEmpty() ? otherwise : given;
  }

  /** Returns the spec with Swarm's defaults filled in, for {@code insertDefaults=true}. */
  public static ServiceSpec withDefaults(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    return new ServiceSpec(
        spec.name(),
        spec.labels(),
        task == null ? null : withDefaults(task),
        spec.mode(),
        withDefaults(spec.updateConfig()),
        withDefaults(spec.rollbackConfig()),
        spec.networks(),
        spec.endpointSpec());
  }

  private static TaskSpec withDefaults(TaskSpec task) {
    ContainerSpec container = task.containerSpec();
    ResourceRequirements resources = task.resources();
    return new TaskSpec(
        container == null ? null : withDefaults(container),
        task.pluginSpec(),
        task.networkAttachmentSpec(),
        resources == null ? new ResourceRequirements(null, null, null, null) : resources,
        withDefaults(task.restartPolicy()),
        task.placement() == null ? new Placement(null, null, 0, null) : task.placement(),
        task.networks(),
        task.logDriver(),
        task.forceUpdate(),
        task.runtime());
  }

  private static ContainerSpec withDefaults(ContainerSpec container) {
    DnsConfig dns = container.dnsConfig();
    return container.withDefaults(
        or(container.stopGracePeriod(), STOP_GRACE),
        dns == null ? new DnsConfig(null, null, null) : dns);
  }

  private static RestartPolicy withDefaults(@Nullable RestartPolicy policy) {
    long delay = RestartPolicy.DEFAULT_DELAY.toNanos();
    return policy == null
        ? new RestartPolicy(RestartCondition.ANY.toString(), delay, 0L, null)
        : new RestartPolicy(
            policy.condition(), or(policy.delay(), delay), policy.maxAttempts(), policy.window());
  }

  private static UpdateConfig withDefaults(@Nullable UpdateConfig config) {
    if (config == null) {
      return UpdateConfig.of(UpdateConfig.DEFAULT_MONITOR.toNanos());
    }
    return new UpdateConfig(
        config.parallelism(),
        config.delay(),
        config.failureAction(),
        config.monitorOrDefault().toNanos(),
        config.maxFailureRatio(),
        config.order());
  }
}
