package io.skep.orchestrator.deploy;

import io.skep.command.admission.AdmissionRule;
import io.skep.command.admission.DeploymentRules;
import io.skep.command.admission.NetworkRules;
import io.skep.command.admission.SecretConfigRules;
import io.skep.command.admission.ServiceRules;
import io.skep.command.admission.VolumeRules;
import io.skep.entity.config.ConfigDecider;
import io.skep.entity.deployment.DeploymentDecider;
import io.skep.entity.network.Network;
import io.skep.entity.network.NetworkDecider;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.secret.SecretDecider;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.volume.VolumeDecider;
import io.skep.model.ConfigId;
import io.skep.model.Decision;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.Rejection;
import io.skep.model.SecretId;
import io.skep.model.VolumeId;
import io.skep.orchestrator.DeploymentAction;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one command of a stack deployment on a copy of the swarm's state (the view). It uses
 * the real admission rules, and the real deciders, which turn a command into events. The view's
 * {@code shared()} part holds the objects other than nodes, services and tasks.
 */
public final class ActionSimulator {
  private ActionSimulator() {}

  /** The view after the command, and the rejection, which is null if the command was accepted. */
  public record Result(SwarmView view, @Nullable Rejection rejection) {}

  public static Result simulate(
      SwarmView view, DeploymentId id, DeploymentAction action, Meta meta) {
    return switch (action) {
      case DeploymentAction.ToDeployment to ->
          applyDecision(
              view,
              EntityKind.DEPLOYMENT.persistenceId(id.value()),
              DeploymentRules.of(id, to.command()),
              new DeploymentDecider(id.value())
                  .decide(view.shared().deployments().get(id).orElse(null), to.command()),
              meta);
      case DeploymentAction.ToService to ->
          applyDecision(
              view,
              EntityKind.SERVICE.persistenceId(to.id().value()),
              ServiceRules.of(view, to.id(), to.command()),
              new ServiceDecider(to.id().value())
                  .decide(view.service(to.id()).map(Versioned::value).orElse(null), to.command()),
              meta);
      case DeploymentAction.ToVolume to -> {
        VolumeId volume = to.volume().id();
        yield applyDecision(
            view,
            to.volume().object().persistenceId(),
            VolumeRules.of(volume, to.command()),
            new VolumeDecider(volume.value())
                .decide(view.shared().volumes().get(volume).orElse(null), to.command()),
            meta);
      }
      case DeploymentAction.ToNetwork to -> {
        NetworkId network = new NetworkId(to.object().id());
        Versioned<Network> stored = view.shared().networks().get(network);
        yield applyDecision(
            view,
            to.object().persistenceId(),
            NetworkRules.of(view, network, to.command()),
            new NetworkDecider(network.value())
                .decide(stored == null ? null : stored.value(), to.command()),
            meta);
      }
      case DeploymentAction.ToSecretOrConfig(var object, var command) -> {
        SealedPayload stored = SharedObjectSteps.findPayload(view, object).orElse(null);
        yield object.kind() == EntityKind.SECRET
            ? applyDecision(
                view,
                object.persistenceId(),
                SecretConfigRules.of(new SecretId(object.id()), command),
                new SecretDecider(object.id()).decide(stored, command),
                meta)
            : applyDecision(
                view,
                object.persistenceId(),
                SecretConfigRules.of(new ConfigId(object.id()), command),
                new ConfigDecider(object.id()).decide(stored, command),
                meta);
      }
    };
  }

  private static <E> Result applyDecision(
      SwarmView view, String persistenceId, AdmissionRule rule, Decision<E> decision, Meta meta) {
    return switch (rule.check(view).map(Decision::<E>refuse).orElse(decision)) {
      case Decision.Refused<E> refused -> new Result(view, refused.rejection());
      case Decision.Accepted<E> accepted -> {
        DryRunSwarm swarm = new DryRunSwarm(view, (before, after, event) -> {});
        accepted.events().forEach(event -> swarm.append(persistenceId, event, meta));
        yield new Result(swarm.view(), null);
      }
    };
  }
}
