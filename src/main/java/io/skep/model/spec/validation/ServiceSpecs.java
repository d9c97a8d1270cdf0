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
  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private static final long DEFAULT_STOP_GRACE_NANOS = 10 * NANOS_PER_SECOND;

  private ServiceSpecs() {}

  /** Returns the first error that the Docker engine would find in a spec as the client sent it. */
  public static Optional<SpecFault> validateSyntax(ServiceSpec spec) {
    return ServiceConversion.check(spec);
  }

  /**
   * Returns the first error in a normalized spec that replaces {@code before} (null if new). An
   * unchanged cron schedule is not checked again, as an earlier release may have accepted it.
   */
  public static Optional<SpecFault> validate(@Nullable ServiceSpec before, ServiceSpec spec) {
    boolean sameSchedule = before != null && Schedule.hasSameLabels(before, spec);
    return StrictFields.validate(before, spec) // DNS and seccomp, which clients parse strictly
        .or(() -> SkepLabels.validate(before, spec))
        .or(() -> ServiceChecks.check(spec))
        .or(() -> sameSchedule ? Optional.empty() : Schedule.validate(spec));
  }

  /**
   * Returns the spec to put in a create or update command: the normalized spec, but with the
   * replica count unset if the service is autoscaled and the client sent no count.
   */
  public static ServiceSpec forCommand(ServiceSpec sent, ServiceSpec stored) {
    ServiceMode mode = sent.mode();
    Replicated replicated = mode == null ? null : mode.replicated();
    return Autoscaling.of(stored).isPresent()
            && (replicated == null || replicated.replicas() == null)
        ? stored.withMode(new ServiceMode(new Replicated(null), null, null, null))
        : stored;
  }

  /**
   * Whether the client read this spec from the swarm before sending it. Only such a spec names the
   * runtime, because {@link #normalize} fills it in and a stack file cannot set it.
   */
  public static boolean wasReadFromSwarm(ServiceSpec sent) {
    TaskSpec task = sent.taskTemplate();
    return task != null && !SpecFaults.isEmpty(task.runtime());
  }

  /**
   * Returns the form in which Swarm stores a spec: mode, runtime, isolation and enum values are
   * filled in, and so is {@code name} if the spec has none. All else stays as sent.
   */
  public static ServiceSpec normalize(ServiceSpec sent, String name) {
    return new ServiceSpec(
        SpecFaults.isEmpty(sent.name()) ? name : sent.name(),
        sent.labels(),
        normalize(sent.taskTemplate()),
        normalize(sent.mode()),
        normalize(sent.updateConfig()),
        normalize(sent.rollbackConfig()),
        sent.networks(),
        normalize(sent.endpointSpec()));
  }

  private static @Nullable TaskSpec normalize(@Nullable TaskSpec task) {
    if (task == null || task.containerSpec() == null) {
      return task;
    }
    ContainerSpec container = task.containerSpec();
    String isolation = container.isolation();
    return new TaskSpec(
        container.normalized(
            isolation != null && ISOLATIONS.contains(isolation) ? isolation : "default"),
        null,
        null,
        task.resources(),
        normalize(task.restartPolicy()),
        normalize(task.placement()),
        task.networks(),
        task.logDriver(),
        task.forceUpdate(),
        "container");
  }

  private static @Nullable Placement normalize(@Nullable Placement placement) {
    List<PlacementPreference> preferences = placement == null ? null : placement.preferences();
    return placement == null || preferences == null
        ? placement
        : new Placement(
            placement.constraints(),
            preferences.stream().flatMap(each -> normalizeSpread(each.spread())).toList(),
            placement.maxReplicas(),
            placement.platforms());
  }

  private static Stream<PlacementPreference> normalizeSpread(@Nullable SpreadOver spread) {
    return spread == null
        ? Stream.empty()
        : Stream.of(
            new PlacementPreference(new SpreadOver(SpecFaults.orEmpty(spread.spreadDescriptor()))));
  }

  private static ServiceMode normalize(@Nullable ServiceMode mode) {
    if (mode == null) {
      return new ServiceMode(new Replicated(1L), null, null, null);
    }
    if (mode.global() != null || mode.globalJob() != null) {
      return mode;
    }
    ReplicatedJob job = mode.replicatedJob();
    if (job != null) {
      long concurrent = orDefault(job.maxConcurrent(), 1);
      ReplicatedJob withDefaults =
          new ReplicatedJob(concurrent, orDefault(job.totalCompletions(), concurrent));
      return new ServiceMode(null, null, withDefaults, null);
    }
    Replicated replicated = mode.replicated();
    long replicas = replicated == null ? 1 : orDefault(replicated.replicas(), 1);
    return new ServiceMode(new Replicated(replicas), null, null, null);
  }

  private static long orDefault(@Nullable Long given, long otherwise) {
    return given == null ? otherwise : given;
  }

  private static @Nullable RestartPolicy normalize(@Nullable RestartPolicy policy) {
    return policy == null
        ? null
        : new RestartPolicy(
            orDefault(policy.condition(), RestartCondition.ANY.toString()),
            policy.delay(),
            orDefault(policy.maxAttempts(), 0),
            policy.window());
  }

  private static @Nullable UpdateConfig normalize(@Nullable UpdateConfig config) {
    return config == null
        ? null
        : new UpdateConfig(
            config.parallelism(),
            config.delay(),
            orDefault(config.failureAction(), FailureAction.PAUSE.toString()),
            config.monitor(),
            config.maxFailureRatio(),
            orDefault(config.order(), UpdateOrder.STOP_FIRST.toString()));
  }

  private static @Nullable EndpointSpec normalize(@Nullable EndpointSpec endpoint) {
    if (endpoint == null) {
      return null;
    }
    List<PortConfig> ports = endpoint.ports();
    return new EndpointSpec(
        orDefault(endpoint.mode(), ResolutionMode.VIP.toString()),
        ports == null ? null : ports.stream().map(ServiceSpecs::normalize).toList());
  }

  private static PortConfig normalize(PortConfig port) {
    String protocol = orDefault(port.protocol(), "tcp").toLowerCase(Locale.ROOT);
    boolean onHost =
        PublishMode.HOST.is(orDefault(port.publishMode(), "").toLowerCase(Locale.ROOT));
    return new PortConfig(
        port.name(),
        Set.of("tcp", "udp", "sctp").contains(protocol) ? protocol : "tcp",
        port.targetPort(),
        port.publishedPort(),
        (onHost ? PublishMode.HOST : PublishMode.INGRESS).toString());
  }

  private static String orDefault(@Nullable String given, String otherwise) {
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
        orDefault(container.stopGracePeriod(), DEFAULT_STOP_GRACE_NANOS),
        dns == null ? new DnsConfig(null, null, null) : dns);
  }

  private static RestartPolicy withDefaults(@Nullable RestartPolicy policy) {
    long delay = RestartPolicy.DEFAULT_DELAY.toNanos();
    return policy == null
        ? new RestartPolicy(RestartCondition.ANY.toString(), delay, 0L, null)
        : new RestartPolicy(
            policy.condition(),
            orDefault(policy.delay(), delay),
            policy.maxAttempts(),
            policy.window());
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
