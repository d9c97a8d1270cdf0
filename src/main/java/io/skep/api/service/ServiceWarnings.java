package io.skep.api.service;

import io.skep.api.gate.ActiveSwarm;
import io.skep.command.admission.VolumeAdvice;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.service.AutomationState;
import io.skep.entity.service.CanaryNotices;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.SecretId;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.SecretReference;
import io.skep.model.spec.validation.SkepLabels;
import io.skep.model.spec.validation.WindowsOnlySettings;
import io.skep.model.template.Template;
import io.skep.orchestrator.data.DataRisks;
import io.skep.scheduler.VolumeSharers;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects the warnings for the client that creates or updates a service. */
public final class ServiceWarnings {
  private ServiceWarnings() {}

  /** Returns the warnings followed by the notices; null if there are none, as in Swarm. */
  static @Nullable List<String> of(ActiveSwarm swarm, ServiceSpec spec, List<String> notices) {
    SwarmView view = swarm.view().current();
    List<String> warnings = new ArrayList<>(forSpec(view, swarm, spec));
    Optional.ofNullable(spec.name())
        .flatMap(view::serviceNamed)
        .flatMap(view::service)
        .ifPresent(
            entry ->
                warnings.addAll(CanaryNotices.afterUpdate(entry.value()))); // on canary updates
    if (StoppedLabel.isStopped(spec)) {
      warnings.add(
          "service %s is stopped, and gets no tasks until you run 'skep start %s'"
              .formatted(spec.name(), spec.name()));
    }
    warnings.addAll(notices);
    return warnings.isEmpty() ? null : warnings;
  }

  public static List<String> forSpec(SwarmView view, ActiveSwarm swarm, ServiceSpec spec) {
    List<String> warnings = new ArrayList<>(WindowsOnlySettings.warnings(spec));
    warnings.addAll(DockerSocketLabels.warnings(spec));
    warnings.addAll(SkepLabels.warnings(spec));
    warnings.addAll(VolumeAdvice.warnings(view, spec));
    warnings.addAll(VolumeSharers.warnings(view, spec)); // services that share a volume
    DataRisks.emptyVolumeWarning(view, spec).ifPresent(warnings::add);
    Optional.ofNullable(spec.name())
        .flatMap(view::serviceNamed)
        .flatMap(view::service)
        .map(entry -> entry.value().automation())
        .orElse(AutomationState.NONE)
        .schedule(spec)
        .flatMap(Schedule::warning)
        .ifPresent(warnings::add);

    Optional<ContainerSpec> container =
        Optional.ofNullable(spec.taskTemplate()).map(TaskSpec::containerSpec);
    for (ConfigReference each : container.map(ContainerSpec::configs).orElse(List.of())) {
      String id = String.valueOf(each.configId());
      templateError(
              swarm,
              EntityKind.CONFIG.persistenceId(id),
              view.shared().configs().get(new ConfigId(id)))
          .ifPresent(
              why -> warnings.add("Skep cannot expand config " + each.configName() + ": " + why));
    }
    for (SecretReference each : container.map(ContainerSpec::secrets).orElse(List.of())) {
      String id = String.valueOf(each.secretId());
      // Omit the reason, because it quotes the secret.
      templateError(
              swarm,
              EntityKind.SECRET.persistenceId(id),
              view.shared().secrets().get(new SecretId(id)))
          .ifPresent(
              why ->
                  warnings.add("Skep cannot expand the template of secret " + each.secretName()));
    }
    warnings.addAll(CanaryPolicy.warnings(spec));
    return warnings;
  }

  private static Optional<String> templateError(
      ActiveSwarm swarm, String persistenceId, @Nullable Versioned<SealedPayload> stored) {
    return stored == null || stored.value().spec().templating() == null
        ? Optional.empty()
        : swarm
            .secretBox()
            .decryptPayload(persistenceId, stored.value().sealed())
            .flatMap(bytes -> Template.findSyntaxError(new String(bytes, StandardCharsets.UTF_8)));
  }
}
