package io.skep.model.spec.validation;

import io.skep.model.Immutable;
import io.skep.model.Spelling;
import io.skep.model.address.PublishLabels;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DeviceLabel;
import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.LastOutputLabel;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StartAfter;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.UpdateDeadline;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds {@code io.skep.*} labels on a service that are misspelled, misplaced or have a suspicious
 * value. Most only cause warnings, because Docker accepts any label.
 */
public final class SkepLabels {
  private static final String APPROVAL = "io.skep.approval";
  private static final String MASQUERADE = "io.skep.mesh.masquerade";
  private static final String AUTOSCALE_CPU = "io.skep.autoscale.cpu";
  private static final String AUTOSCALE_MEMORY = "io.skep.autoscale.memory";

  private static final List<String> OPTION_PREFIXES =
      List.of(Autoscaling.LABEL_PREFIX, Schedule.LABEL + ".", CanaryPolicy.LABEL + ".");

  private static final List<String> ONLY_ON_CONTAINERS =
      Stream.concat(
              Stream.of(DeviceLabel.LABEL, ComposeService.LABEL),
              Stream.of(ContainerOption.values()).map(ContainerOption::label))
          .toList();

  private static final List<String> VALID_ON_CONTAINERS =
      Stream.concat(
              Stream.of(DataPolicy.LABEL, DockerSocketLabels.SOCKET, DockerSocketLabels.ROLE),
              ONLY_ON_CONTAINERS.stream())
          .toList();

  static final List<String> KNOWN_LABELS =
      Stream.concat(
              VALID_ON_CONTAINERS.stream(),
              Stream.of(
                  APPROVAL,
                  MASQUERADE,
                  AUTOSCALE_CPU,
                  AUTOSCALE_MEMORY,
                  AnonymousVolumes.LABEL,
                  BackupLabels.BACKUP,
                  BackupLabels.RESTORE,
                  ComposeService.CONTAINER_NAME_LABEL,
                  ComposeService.RULES_LABEL,
                  DataHosts.LABEL,
                  DataPolicy.SHARE_LABEL,
                  RestartLabel.LABEL,
                  StartAfter.LABEL,
                  StoppedLabel.LABEL,
                  UpdateDeadline.LABEL,
                  CanaryPolicy.LABEL,
                  CanaryPolicy.PROMOTE_AFTER_LABEL,
                  CanaryPolicy.DEADLINE_LABEL,
                  LastOutputLabel.LABEL,
                  PublishLabels.ADDRESS,
                  "io.skep.autoscale.cooldown",
                  "io.skep.autoscale.max",
                  "io.skep.autoscale.min",
                  "io.skep.autoscale.query",
                  "io.skep.autoscale.target",
                  "io.skep.cron",
                  "io.skep.cron.timezone",
                  "io.skep.format",
                  "io.skep.image.track",
                  "io.skep.rebalance"))
          .toList();

  private SkepLabels() {}

  public static List<String> warnings(ServiceSpec spec) {
    List<String> warnings = new ArrayList<>();
    Map<String, String> serviceLabels = Immutable.sortedOrEmpty(spec.labels());
    serviceLabels.forEach(
        (key, value) ->
            unknownLabelWarning(key).or(() -> valueWarning(key, value)).ifPresent(warnings::add));
    Optional.ofNullable(spec.taskTemplate())
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::labels)
        .orElse(Map.of())
        .keySet()
        .stream()
        .filter(key -> !serviceLabels.containsKey(key))
        .forEach(
            key ->
                unknownLabelWarning(key)
                    .or(() -> misplacedLabelWarning(key))
                    .ifPresent(warnings::add));
    BackupLabels.warning(spec).ifPresent(warnings::add);
    return warnings;
  }

  /**
   * Returns the first label error that rejects the spec, such as an unknown autoscaling or schedule
   * option, which would silently run with a default. A label that the service already has is not
   * rejected, because an earlier release may have accepted it.
   */
  static Optional<SpecFault> validate(@Nullable ServiceSpec before, ServiceSpec spec) {
    return Immutable.sortedOrEmpty(spec.labels()).keySet().stream()
        .filter(key -> !isKnown(key) && (before == null || before.label(key).isEmpty()))
        .flatMap(
            key ->
                OPTION_PREFIXES.stream()
                    .filter(key::startsWith)
                    .map(prefix -> unknownOption(key, prefix)))
        .findFirst()
        .or(() -> checkLastOutputLabel(before, spec))
        .or(() -> StartAfter.validate(spec).filter(_ -> isChanged(StartAfter.LABEL, before, spec)))
        .or(
            () ->
                AnonymousVolumes.validate(spec)
                    .filter(_ -> isChanged(AnonymousVolumes.LABEL, before, spec)))
        .or(() -> CanaryPolicy.validate(before, spec));
  }

  private static Optional<SpecFault> checkLastOutputLabel(
      @Nullable ServiceSpec before, ServiceSpec spec) {
    String key = LastOutputLabel.LABEL;
    return spec.label(key)
        .filter(value -> !LastOutputLabel.isValid(value))
        .filter(_ -> isChanged(key, before, spec))
        .map(
            value ->
                SpecFault.malformed(
                    "label %s: %s (expected: on or off)".formatted(key, SpecFaults.quoted(value))));
  }

  private static boolean isChanged(String key, @Nullable ServiceSpec before, ServiceSpec spec) {
    return before == null || !before.label(key).equals(spec.label(key));
  }

  private static SpecFault unknownOption(String key, String prefix) {
    List<String> options =
        KNOWN_LABELS.stream().filter(each -> each.startsWith(prefix)).sorted().toList();
    return SpecFault.malformed(
        "label %s is unknown (expected: %s)"
            .formatted(
                SpecFaults.quoted(key),
                Spelling.suggest(key, options).orElse(String.join(", ", options))));
  }

  private static boolean isKnown(String key) {
    return KNOWN_LABELS.contains(key) || PublishLabels.isPublishLabel(key);
  }

  private static Optional<String> unknownLabelWarning(String key) {
    if (isKnown(key)) {
      return Optional.empty();
    }
    Optional<String> suggestion =
        Spelling.suggest(key, KNOWN_LABELS)
            .or(() -> Optional.of("io." + key).filter(KNOWN_LABELS::contains));
    if (suggestion.isEmpty() && !key.toLowerCase(Locale.ROOT).startsWith("io.skep.")) {
      return Optional.empty();
    }
    return Optional.of(
        "label %s is unknown and has no effect%s"
            .formatted(
                key.replaceAll("\\p{C}", "?"),
                suggestion.map(name -> "; did you mean " + name + "?").orElse("")));
  }

  private static Optional<String> misplacedLabelWarning(String key) {
    return Optional.of(key)
        .filter(name -> isKnown(name) && !VALID_ON_CONTAINERS.contains(name))
        .map(
            name ->
                "label "
                    + name
                    + " has no effect on containers (expected: on the service, by --label or"
                    + " deploy.labels)");
  }

  private static Optional<String> valueWarning(String key, String value) {
    String problem =
        switch (key) {
          case APPROVAL -> value.equals("required") ? "" : "protects nothing (expected: required)";
          case StoppedLabel.LABEL -> value.equals("true") ? "" : "has no effect (expected: true)";
          case MASQUERADE -> value.matches("true|false") ? "" : "has no effect (expected: true)";
          case AUTOSCALE_CPU ->
              value.matches("0\\.\\d+") ? "is in percent of a core, not in cores" : "";
          case AUTOSCALE_MEMORY -> value.matches("\\d{7,}") ? "is in MiB, not in bytes" : "";
          default ->
              ONLY_ON_CONTAINERS.contains(key)
                  ? "has no effect on a service (expected: on its containers, by --container-label)"
                  : "";
        };
    return problem.isEmpty()
        ? Optional.empty()
        : Optional.of("label " + key + "=" + value.replaceAll("\\p{C}", "?") + " " + problem);
  }
}
