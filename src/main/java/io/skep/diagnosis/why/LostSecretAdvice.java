package io.skep.diagnosis.why;

import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.FileTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Advice for a task that failed because a secret or config has no content, as after a restore from
 * an export. The content cannot be set again, and no earlier revision has it either.
 */
final class LostSecretAdvice {
  private LostSecretAdvice() {}

  private record Reference(
      String kind, @Nullable String id, String name, @Nullable FileTarget file) {}

  /**
   * Returns the commands that replace the missing secret or config; an empty list if the service no
   * longer uses it, and an empty Optional if the task failed for another reason.
   */
  static Optional<List<String>> advice(
      String error, TaskSpec failedSpec, String service, @Nullable TaskSpec currentSpec) {
    return references(failedSpec).stream()
        .filter(reference -> error.endsWith(reference.kind() + " not found: " + reference.name()))
        .findFirst()
        .map(
            lost ->
                references(currentSpec).contains(lost)
                    ? replaceCommands(lost, service)
                    : List.of());
  }

  private static List<String> replaceCommands(Reference lost, String service) {
    String target = lost.file() == null ? null : lost.file().name();
    return List.of(
        "docker %1$s create NEW FILE  # replaces %1$s %2$s, which has no content"
            .formatted(lost.kind(), lost.name()),
        "docker service update --%1$s-rm %2$s --%1$s-add %3$s %4$s"
            .formatted(
                lost.kind(),
                ShellWords.quoted(lost.name()),
                ShellWords.quoted(
                    "source=NEW,target=" + Objects.requireNonNullElse(target, lost.name())),
                service));
  }

  private static List<Reference> references(@Nullable TaskSpec spec) {
    List<Reference> references = new ArrayList<>();
    ContainerSpec container = spec == null ? null : spec.containerSpec();
    if (container != null && container.secrets() != null) {
      for (var each : container.secrets()) {
        references.add(
            new Reference(
                "secret", each.secretId(), String.valueOf(each.secretName()), each.file()));
      }
    }
    if (container != null && container.configs() != null) {
      for (var each : container.configs()) {
        references.add(
            new Reference(
                "config", each.configId(), String.valueOf(each.configName()), each.file()));
      }
    }
    return references;
  }
}
