package io.skep.model.limit;

import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks a single service's spec against the configured limits. */
public final class ServiceLimits {
  private static final String AUTOSCALE_MAX = "io.skep.autoscale.max";
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}(\\.\\d*)?");

  private ServiceLimits() {}

  /** Rejects a spec that exceeds a limit, unless the spec before it did so at least as much. */
  public static Optional<Exceeded> check(
      Limits limits, @Nullable ServiceSpec before, ServiceSpec spec) {
    Change change = new Change(limits, before, spec);
    return change
        .check(Limit.REPLICAS, "replicas", ServiceLimits::replicas)
        .or(() -> change.check(Limit.COMPLETIONS, "completions", ServiceLimits::completions))
        .or(() -> change.check(Limit.REPLICAS, "concurrent tasks", ServiceLimits::concurrentTasks))
        .or(() -> change.check(Limit.REPLICAS, AUTOSCALE_MAX, ServiceLimits::autoscaleMax))
        .or(() -> change.check(Limit.PORTS, "ports", ServiceLimits::ports))
        .or(
            () ->
                change.check(Limit.SPEC_BYTES, "bytes of the spec", each -> Size.of(each).bytes()))
        .or(() -> change.check(Limit.TASKS, "tasks", ServiceLimits::slotCount))
        .or(
            () ->
                change.check(
                    Limit.SWARM_MEMORY,
                    "estimated bytes of the spec times its tasks",
                    each -> heapEstimate(each, slotCount(each))));
  }

  private record Change(Limits limits, @Nullable ServiceSpec before, ServiceSpec spec) {
    Optional<Exceeded> check(Limit limit, String description, ToLongFunction<ServiceSpec> measure) {
      return limits.checkGrowth(
          limit,
          description,
          measure.applyAsLong(spec),
          () -> before == null ? 0 : measure.applyAsLong(before));
    }
  }

  /**
   * Returns the exceeded limit, if any, that keeps a stored service from getting more task slots.
   * Such a service was created by a release without limits, or while the limits were higher.
   */
  public static Optional<Exceeded> checkStored(Limits limits, ServiceSpec spec) {
    long tasks = concurrentTasks(spec);
    return limits
        .check(Limit.REPLICAS, "tasks", tasks)
        .or(() -> limits.check(Limit.TASKS, "tasks", tasks))
        .or(
            () ->
                tasks == 0
                    ? Optional.empty()
                    : limits.check(
                        Limit.SWARM_MEMORY,
                        "estimated bytes of the spec times its tasks",
                        heapEstimate(spec, tasks)));
  }

  /** Returns the number of replicas or job completions ("slots"); 0 for a global service. */
  public static long slotCount(ServiceSpec spec) {
    return Math.max(replicas(spec), completions(spec));
  }

  private static long concurrentTasks(ServiceSpec spec) {
    ReplicatedJob job = job(spec);
    return job == null ? replicas(spec) : Math.min(concurrent(job), completions(spec));
  }

  private static long heapEstimate(ServiceSpec spec, long tasks) {
    return Demand.ofService(Size.of(spec), tasks).memory(); // on a manager
  }

  private static long replicas(ServiceSpec spec) {
    return spec.replicas().orElse(0L);
  }

  private static long completions(ServiceSpec spec) {
    ReplicatedJob job = job(spec);
    return job == null ? 0 : Objects.requireNonNullElse(job.totalCompletions(), concurrent(job));
  }

  private static long concurrent(ReplicatedJob job) {
    return Math.max(1, Objects.requireNonNullElse(job.maxConcurrent(), 1L));
  }

  private static @Nullable ReplicatedJob job(ServiceSpec spec) {
    ServiceMode mode = spec.mode();
    return mode == null ? null : mode.replicatedJob();
  }

  private static long autoscaleMax(ServiceSpec spec) {
    return spec.label(AUTOSCALE_MAX)
        .filter(NUMBER.asMatchPredicate())
        .map(text -> Double.valueOf(text).longValue())
        .orElse(0L);
  }

  private static long ports(ServiceSpec spec) {
    EndpointSpec endpoint = spec.endpointSpec();
    List<PortConfig> ports = endpoint == null ? null : endpoint.ports();
    return ports == null ? 0 : ports.size();
  }
}
