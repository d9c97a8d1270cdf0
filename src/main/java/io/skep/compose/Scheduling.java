package io.skep.compose;

import io.skep.model.Default;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.Placement;
import io.skep.model.spec.PlacementPreference;
import io.skep.model.spec.ResourceLimits;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.SpreadOver;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.node.DiscreteResource;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.spec.node.Platform;
import io.skep.model.spec.node.Resources;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the resource limits, reservations and placement of a service in a Compose file. A {@link
 * Value} is a node of the file: {@code refuse} reports an error, {@code ignore} a warning, and
 * {@code or} falls back on a synonymous key. The "options" hold keys that Swarm's spec lacks.
 */
final class Scheduling {
  private static final long MAX_CPUS = 1_000_000;
  private static final long DEFAULT_PERIOD_MICROS = 100_000;

  private Scheduling() {}

  static ResourceRequirements resources(
      Project project, Value service, ContainerOptionLabels options) {
    Value resources = service.get("deploy").get("resources");
    ResourceLimits limits = limits(service, resources.get("limits"));
    Resources reserved = reservations(service, resources.get("reservations"));
    if (reserved != null && !isScheduledByReservations(project, service)) {
      if (reserved.memoryBytes() > 0) {
        options.putUnlessEmpty(
            ContainerOption.MEMORY_RESERVATION, service, "" + reserved.memoryBytes());
      }
      List<GenericResource> generic = reserved.genericResources();
      reserved = generic == null ? null : new Resources(0, 0, generic);
    }
    return new ResourceRequirements(
        limits,
        reserved,
        project.isCompose()
            ? swap(service.get("memswap_limit"), limits == null ? 0 : limits.memoryBytes())
            : null,
        project.isCompose()
            ? service.get("mem_swappiness").ifSet(value -> value.number(0, 100))
            : null);
  }

  /**
   * Whether the scheduler reserves the service's CPUs and memory. Compose reserves nothing, so its
   * files may ask for more than a host has. A deployed service keeps existing reservations.
   */
  private static boolean isScheduledByReservations(Project project, Value service) {
    return !project.usesSkep05Rules() // a stack file, or converted as before Skep 0.5.0
        // the swarm keeps an older release's default, under which they are reserved
        || !project.deployed().swarm().defaults().test(Default.COMPOSE_RESERVATIONS)
        || project.isWrittenForSwarm(service)
        || project
            .deployedSpec(service)
            .map(ServiceSpec::taskTemplate)
            .map(TaskSpec::resources)
            .map(ResourceRequirements::reservations)
            .filter(reserved -> reserved.nanoCpus() > 0 || reserved.memoryBytes() > 0)
            .isPresent();
  }

  /** Converts Compose's limit on memory plus swap into the spec's limit on swap alone. */
  private static @Nullable Long swap(Value memoryAndSwap, long memory) {
    if (memoryAndSwap.text().equals("-1")) {
      return memory > 0 ? Long.valueOf(-1) : null;
    }
    if (memoryAndSwap.bytes() > 0 && (memory == 0 || memoryAndSwap.bytes() < memory)) {
      memoryAndSwap.refuse("a mem_limit beside it, and at least that much");
    }
    return memoryAndSwap.bytes() > 0 ? Long.valueOf(memoryAndSwap.bytes() - memory) : null;
  }

  private static @Nullable ResourceLimits limits(Value service, Value limits) {
    Function<Value, Long> pidsLimit = value -> value.number(-1, Long.MAX_VALUE);
    long cpus = nanoCpus(limits.get("cpus").or(service.get("cpus"), Scheduling::nanoCpus));
    long quota = service.get("cpu_quota").number(-1, Integer.MAX_VALUE);
    long period = service.get("cpu_period").number(0, Integer.MAX_VALUE);
    if (quota <= 0) {
      service.get("cpu_period").ignore("there is no cpu_quota");
    } else if (cpus > 0) {
      service.get("cpu_quota").refuse("either cpu_quota or cpus");
    } else {
      cpus = quota * 1_000_000_000L / (period == 0 ? DEFAULT_PERIOD_MICROS : period);
    }
    ResourceLimits converted =
        new ResourceLimits(
            cpus,
            limits.get("memory").or(service.get("mem_limit"), Value::bytes).bytes(),
            pidsLimit.apply(limits.get("pids").or(service.get("pids_limit"), pidsLimit)));
    return limits.isSet() || !converted.equals(new ResourceLimits(0, 0, 0)) ? converted : null;
  }

  private static @Nullable Resources reservations(Value service, Value reserved) {
    Value memory = reserved.get("memory").or(service.get("mem_reservation"), Value::bytes);
    List<GenericResource> generic =
        reserved.get("generic_resources").items().stream()
            .map(item -> item.get("discrete_resource_spec"))
            .map(
                each ->
                    new DiscreteResource(
                        each.get("kind").textOrNull(), each.get("value").nonNegative()))
            .map(each -> new GenericResource(null, each))
            .toList();
    return reserved.isSet() || memory.isSet()
        ? new Resources(
            nanoCpus(reserved.get("cpus")), memory.bytes(), Omitted.nullIfEmpty(generic))
        : null;
  }

  private static long nanoCpus(Value cpus) {
    return cpus.decimal(MAX_CPUS).movePointRight(9).longValue();
  }

  static Placement placement(Value service, List<String> constraints) {
    Value placement = service.get("deploy").get("placement");
    List<PlacementPreference> preferences =
        placement.get("preferences").items().stream()
            .map(item -> new PlacementPreference(new SpreadOver(item.get("spread").text())))
            .toList();
    return new Placement(
        Omitted.nullIfEmpty(constraints),
        Omitted.nullIfEmpty(preferences),
        placement.get("max_replicas_per_node").nonNegative(),
        service.get("platform").ifSet(Scheduling::platforms));
  }

  private static List<Platform> platforms(Value platform) {
    String[] parts = platform.text().split("/", 3);
    if (parts.length > 1) {
      return List.of(new Platform(parts[1], parts[0]));
    }
    return List.of(
        parts[0].matches("linux|windows")
            ? new Platform(null, parts[0])
            : new Platform(parts[0], null));
  }
}
