package io.skep.command.admission;

import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionSpec;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.SubscriptionId;
import io.skep.model.VolumeId;
import io.skep.model.limit.Demand;
import io.skep.model.limit.Exceeded;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.model.limit.ServiceLimits;
import io.skep.model.limit.Size;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.state.SharedObjects;
import io.skep.state.SwarmView;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Applies the size and count limits to commands. A "payload" is a secret or config. */
public final class LimitRules {
  private LimitRules() {}

  /**
   * What a command requests: its {@code demand} in tasks, memory and event subscriptions, which
   * adds to the swarm's {@link Usage}. {@code refusal} says why the object itself is too large.
   */
  public record Claim(Optional<Exceeded> refusal, Demand demand) {
    /** Needs no resources, but still makes {@link Usage} measure the object afterwards. */
    static final Claim NOTHING = new Claim(Optional.empty(), Demand.NONE);
  }

  /** Returns the claim of a command; empty if it changes no spec and removes nothing. */
  public static Optional<Claim> claim(
      Limits limits, SwarmView view, EntityKind kind, String id, Object command) {
    Supplier<Optional<Object>> currentSpec = () -> spec(view, kind, id);
    return Optional.ofNullable(
        switch (command) {
          // Always allowed: the orchestrator has checked the spec, and cannot handle a refusal.
          case ServiceCommand.RollBackFailedUpdate rollback -> Claim.NOTHING;
          case ServiceCommand.SetUpdateStatus status -> null;
          case ServiceCommand.PromoteCanaries promote -> null;
          case ServiceCommand other -> {
            ServiceSpec spec = ServiceRules.specAfter(view, new ServiceId(id), other);
            yield spec == null
                ? Claim.NOTHING
                : serviceClaim(limits, view, new ServiceId(id), spec);
          }
          case PayloadCommand.CreatePayload create ->
              objectClaim(limits, currentSpec, create.spec(), create.sealed().bytes().length);
          case PayloadCommand.UpdatePayload update ->
              objectClaim(limits, currentSpec, update.spec(), payloadBytes(view, kind, id));
          case NetworkCommand.CreateNetwork create ->
              objectClaim(limits, currentSpec, create.spec(), 0);
          case VolumeCommand.CreateVolume create ->
              objectClaim(limits, currentSpec, create.spec(), 0);
          case NodeCommand.UpdateNode update -> objectClaim(limits, currentSpec, update.spec(), 0);
          case SubscriptionCommand.CreateSubscription create ->
              new Claim(
                  checkSpecSize(limits, currentSpec, Size.of(create.spec())),
                  Demand.ofSubscription(Size.of(create.spec())));
          case ClusterCommand.UpdateSwarm update ->
              sizeOnlyClaim(limits, currentSpec, update.spec());
          case AccessEvent change -> sizeOnlyClaim(limits, currentSpec, change);
          // The audit record of a command such as docker exec, attach or cp.
          case ContainerEntered entered -> sizeOnlyClaim(limits, currentSpec, entered);
          case PayloadCommand.RemovePayload remove -> Claim.NOTHING;
          case NetworkCommand.RemoveNetwork remove -> Claim.NOTHING;
          case VolumeCommand.RemoveVolume remove -> Claim.NOTHING;
          case VolumeCommand.RecordDriverCall step
              when step.outcome() instanceof VolumeEvent.VolumeRemoved
                  || step.outcome() instanceof VolumeEvent.VolumeDetached ->
              Claim.NOTHING;
          case NodeCommand.RemoveNode remove -> Claim.NOTHING;
          case SubscriptionCommand.RemoveSubscription remove -> Claim.NOTHING;
          default -> null;
        });
  }

  /** Returns the limit that these specs would exceed together. Measures the whole swarm. */
  public static Optional<Exceeded> checkSwarmTotals(
      Limits limits, SwarmView view, Map<ServiceId, ServiceSpec> specs) {
    Usage usage = new Usage(limits, view);
    for (Map.Entry<ServiceId, ServiceSpec> each : specs.entrySet()) {
      Claim claim = serviceClaim(limits, view, each.getKey(), each.getValue());
      Optional<Exceeded> refusal =
          claim
              .refusal()
              .or(() -> usage.reserve(EntityKind.SERVICE, each.getKey().value(), claim.demand()));
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }

  public static Optional<Exceeded> checkPerService(
      Limits limits, SwarmView view, ServiceId id, ServiceSpec spec) {
    return ServiceLimits.check(
        limits, view.service(id).map(entry -> entry.value().spec()).orElse(null), spec);
  }

  private static Claim serviceClaim(Limits limits, SwarmView view, ServiceId id, ServiceSpec spec) {
    return new Claim(checkPerService(limits, view, id, spec), demand(limits, view, id, spec));
  }

  /**
   * Returns the demand of a service. An existing service above a limit counts only with the tasks
   * that it actually has, so that it does not block other services.
   */
  private static Demand demand(Limits limits, SwarmView view, ServiceId id, ServiceSpec spec) {
    boolean global = spec.isGlobal();
    long tasks = global ? view.nodes().size() : ServiceLimits.slotCount(spec);
    Size size = Size.of(spec);
    Demand requested = Demand.ofService(size, tasks);
    Limit countLimit = spec.runsToCompletion() ? Limit.COMPLETIONS : Limit.REPLICAS;
    boolean overLimit =
        tasks > limits.max(countLimit) || requested.checkGrowth(limits, Demand.NONE).isPresent();
    return overLimit && !global && view.services().containsKey(id)
        ? Demand.ofService(size, Math.min(tasks, view.tasksOf(id).size()))
        : requested;
  }

  private static Claim objectClaim(
      Limits limits, Supplier<Optional<Object>> currentSpec, Object spec, long payloadBytes) {
    Size size = Size.of(spec);
    return new Claim(
        checkSpecSize(limits, currentSpec, size), Demand.ofObject(size.heapBytes() + payloadBytes));
  }

  private static Claim sizeOnlyClaim(
      Limits limits, Supplier<Optional<Object>> currentSpec, Object spec) {
    return new Claim(checkSpecSize(limits, currentSpec, Size.of(spec)), Demand.NONE);
  }

  private static Optional<Exceeded> checkSpecSize(
      Limits limits, Supplier<Optional<Object>> currentSpec, Size size) {
    return limits.checkGrowth(
        Limit.SPEC_BYTES,
        "bytes of the spec",
        size.bytes(),
        () -> currentSpec.get().map(spec -> Size.of(spec).bytes()).orElse(0L));
  }

  static Demand currentDemand(Limits limits, SwarmView view, EntityKind kind, String id) {
    return spec(view, kind, id)
        .map(
            spec ->
                switch (spec) {
                  case ServiceSpec service -> demand(limits, view, new ServiceId(id), service);
                  case SubscriptionSpec subscription -> Demand.ofSubscription(Size.of(spec));
                  case SwarmSpec swarm -> Demand.NONE;
                  default ->
                      Demand.ofObject(Size.of(spec).heapBytes() + payloadBytes(view, kind, id));
                })
        .orElse(Demand.NONE);
  }

  private static Optional<Object> spec(SwarmView view, EntityKind kind, String id) {
    SharedObjects shared = view.shared();
    return switch (kind) {
      case SERVICE -> view.service(new ServiceId(id)).map(entry -> entry.value().spec());
      case NODE -> view.node(new NodeId(id)).map(entry -> entry.value().spec());
      case SWARM -> Optional.ofNullable(view.cluster()).map(entry -> entry.value().spec());
      case SECRET, CONFIG -> view.shared().payload(kind, id).map(SealedPayload::spec);
      case NETWORK ->
          Optional.ofNullable(shared.networks().get(new NetworkId(id)))
              .map(entry -> entry.value().spec());
      case VOLUME -> shared.volumes().get(new VolumeId(id)).map(Volume::spec);
      case SUBSCRIPTION ->
          Optional.ofNullable(shared.subscriptions().get(new SubscriptionId(id)))
              .map(entry -> entry.value().spec());
      // These have no spec that counts toward a limit.
      case TASK, DEPLOYMENT, MOVE, DATA, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM ->
          Optional.empty();
    };
  }

  /** Returns the size of the encrypted ("sealed") data of a secret or config. */
  private static long payloadBytes(SwarmView view, EntityKind kind, String id) {
    return view.shared()
        .payload(kind, id)
        .map(payload -> payload.sealed().bytes().length)
        .orElse(0);
  }
}
