package io.skep.command.admission;

import io.skep.entity.network.Network;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.InOldFormat;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.RollBackFailedUpdate;
import io.skep.entity.service.ServiceCommand.RollBackService;
import io.skep.entity.service.ServiceCommand.RollBackToRevision;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceCommand.WithAddresses;
import io.skep.entity.service.ServiceRejection.JoinsIngress;
import io.skep.entity.service.ServiceRejection.NameTaken;
import io.skep.entity.service.ServiceRejection.NoIngressNetwork;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.NetworkId;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the names and ports of services are unique, and that everything that a spec refers to
 * exists. An {@link AdmissionRule} is the locks that a command takes, and a check that then runs on
 * the latest view (snapshot of the swarm state). Other rules cover canary updates, the domains in
 * Traefik labels, and features that managers of an older release lack.
 *
 * <p>This applies to every spec that takes effect, including an earlier one on a rollback: its
 * secret may have been removed, and another service may have its port.
 */
public final class ServiceRules {
  private ServiceRules() {}

  public static AdmissionRule of(SwarmView view, ServiceId id, ServiceCommand command) {
    Service before = view.service(id).map(Versioned::value).orElse(null);
    if (command instanceof ServiceCommand.PromoteCanaries promote && !promote.replacesNoTask()) {
      return new AdmissionRule(Map.of(), latest -> CanaryRules.checkPromotion(latest, id));
    }
    ServiceSpec next = nextSpec(before, command);
    AdmissionRule rule = of(view, id, before, next, command instanceof CreateService);
    return next == null
        ? rule
        : new AdmissionRule(
            rule.locks(),
            latest -> rule.check(latest).or(() -> CanaryRules.check(latest, id, command, next)));
  }

  /** Wraps the command, if needed, so that its events fit the swarm's storage format version. */
  public static ServiceCommand forStorageFormat(SwarmView view, ServiceCommand command) {
    return view.supports(Feature.AUTOMATIC_UPDATES) ? command : new InOldFormat(command);
  }

  /** Returns the rule for a service that rolls back after a failed update. */
  public static AdmissionRule forAutoRollback(SwarmView view, ServiceId id) {
    Service before = view.service(id).map(Versioned::value).orElse(null);
    return of(view, id, before, autoRollbackSpec(before), false);
  }

  private static AdmissionRule of(
      SwarmView view,
      ServiceId id,
      @Nullable Service before,
      @Nullable ServiceSpec spec,
      boolean creates) {
    if (spec == null) {
      return AdmissionRule.NONE;
    }
    LockSet locks = new LockSet(id.value());
    if (creates) {
      locks.exclusive(LockNames.name(EntityKind.SERVICE, name(spec)));
    }
    boolean endpointChanges = before == null || !sameEndpoint(before, spec);
    if (endpointChanges) {
      PublishedPortRules.lock(spec, locks);
    }
    if (Endpoints.usesIngress(spec)) {
      locks.shared(LockNames.INGRESS, LockNames.USED);
    }
    Endpoints.networks(spec)
        .forEach(
            each -> {
              // shared() has the networks, secrets, configs and so on.
              NetworkId existing = Endpoints.findNetworkId(each.target(), view.shared());
              String network = existing == null ? target(each) : existing.value();
              locks.shared(LockNames.object(EntityKind.NETWORK, network), LockNames.USED);
            });
    ReferenceRules.lock(spec, locks);
    DomainRules.lock(spec, locks);
    return new AdmissionRule(
        locks.toMap(),
        latest ->
            check(latest, id, spec, endpointChanges)
                .or(() -> PublishedPortRules.checkSupported(latest, before, spec))
                .or(() -> DomainRules.check(latest, id, before, spec))
                .or(() -> DeviceRules.check(latest, before, spec))
                .or(() -> ContainerOptionRules.check(latest, id, before, spec))
                .or(() -> PinnedImageRules.check(latest, before, spec))
                .or(() -> StartLabelRules.check(latest, before, spec))
                .or(() -> creates ? checkNameFree(latest, id, name(spec)) : Optional.empty()));
  }

  /** Returns the spec that takes effect with this command; null if it changes none. */
  public static @Nullable ServiceSpec specAfter(
      SwarmView view, ServiceId id, ServiceCommand command) {
    return nextSpec(view.service(id).map(Versioned::value).orElse(null), command);
  }

  private static @Nullable ServiceSpec nextSpec(@Nullable Service before, ServiceCommand command) {
    return switch (command) {
      case CreateService create -> AutomatedSpecs.clampToAutoscaling(create.spec());
      case UpdateService update ->
          before == null ? update.spec() : AutomatedSpecs.afterUpdate(before, update);
      case ChangeAutomatically change -> AutomatedSpecs.clampToAutoscaling(change.spec());
      // a user's rollback to any revision
      case RollBackToRevision revert -> restoredSpec(before, revert.spec());
      case RollBackService back -> previousSpec(before); // a user's rollback to the previous spec
      case RollBackFailedUpdate back -> autoRollbackSpec(before); // the rollback of a failed update
      case InOldFormat plain -> nextSpec(before, plain.command());
      case WithAddresses addressed -> nextSpec(before, addressed.command());
      case SetUpdateStatus set -> null;
      case ServiceCommand.PromoteCanaries promote -> null;
      case RemoveService remove -> null;
    };
  }

  private static @Nullable ServiceSpec autoRollbackSpec(@Nullable Service before) {
    return before == null ? null : AutomatedSpecs.rollbackTarget(before);
  }

  private static @Nullable ServiceSpec previousSpec(@Nullable Service before) {
    return restoredSpec(before, before == null ? null : before.previousSpec());
  }

  private static @Nullable ServiceSpec restoredSpec(
      @Nullable Service before, @Nullable ServiceSpec earlier) {
    return before == null || earlier == null
        ? earlier
        : AutomatedSpecs.forRollback(before, earlier);
  }

  /** Whether the service has the same endpoint already, so that its ports need no check. */
  private static boolean sameEndpoint(Service before, ServiceSpec spec) {
    return Objects.equals(before.spec().endpointSpec(), spec.endpointSpec());
  }

  private static String name(ServiceSpec spec) {
    return Objects.requireNonNullElse(spec.name(), "");
  }

  private static String target(NetworkAttachment network) {
    return Objects.requireNonNullElse(network.target(), "");
  }

  private static Optional<Rejection> check(
      SwarmView view, ServiceId id, ServiceSpec spec, boolean endpointChanges) {
    return checkNetworks(view, spec)
        .or(
            () ->
                endpointChanges
                    ? PublishedPortRules.checkPortsFree(view, id, spec)
                    : Optional.empty())
        .or(() -> checkIngressExists(view, spec))
        .or(() -> ReferenceRules.checkExist(view, spec));
  }

  private static Optional<Rejection> checkNetworks(SwarmView view, ServiceSpec spec) {
    for (NetworkAttachment each : Endpoints.networks(spec)) {
      NetworkId id = Endpoints.findNetworkId(each.target(), view.shared());
      if (id == null) {
        // Docker Engine's message; false means that the engine, not a manager, reports it.
        String message = "network " + target(each) + " not found";
        return Optional.of(SpecFault.ofDockerEngine(Rejection.Code.UNKNOWN, message));
      }
      Network network = Objects.requireNonNull(view.shared().networks().get(id)).value();
      if (network.spec().ingress()) {
        return Optional.of(new JoinsIngress(network.name()));
      }
    }
    return Optional.empty();
  }

  private static Optional<Rejection> checkIngressExists(SwarmView view, ServiceSpec spec) {
    return Endpoints.usesIngress(spec) && view.shared().ingress().isEmpty()
        ? Optional.of(new NoIngressNetwork())
        : Optional.empty();
  }

  private static Optional<Rejection> checkNameFree(SwarmView view, ServiceId id, String name) {
    return view.serviceNamed(name)
        .filter(other -> !other.equals(id))
        .map(other -> new NameTaken(name));
  }
}
