package io.skep.compose;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Whose meaning counts where {@code docker stack deploy} and Compose disagree. */
public enum FileFormat {
  /** {@code docker stack deploy} takes the file, so the services must be the same as with it. */
  STACK,
  /** Only Compose takes the file. */
  COMPOSE;

  /** The key of a model that names its format. */
  public static final String KEY = "x-skep-format";

  private static final Set<String> STACK_KEYS =
      Set.of(
          """
      build cap_add cap_drop cgroup_parent cgroupns_mode command configs container_name
      credential_spec depends_on deploy devices dns dns_search domainname entrypoint env_file
      environment expose external_links extra_hosts healthcheck hostname image init ipc isolation
      labels links logging mac_address network_mode networks oom_score_adj pid ports privileged
      read_only restart secrets security_opt shm_size stdin_open stop_grace_period stop_signal
      sysctls tmpfs tty ulimits user userns_mode volumes working_dir
      """
              .split("\\s+"));

  /** Returns the value for {@link #KEY}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Tells the format by the keys of a model that does not name it. */
  static FileFormat evidentIn(JsonNode model) {
    boolean contents =
        Stream.of("secrets", "configs")
            .flatMap(kind -> model.path(kind).valueStream())
            .anyMatch(payload -> payload.has("content") || payload.has("environment"));
    return contents || model.path("services").valueStream().anyMatch(FileFormat::needsCompose)
        ? COMPOSE
        : STACK;
  }

  private static boolean needsCompose(JsonNode service) {
    return service
            .propertyStream()
            .map(Map.Entry::getKey)
            .anyMatch(key -> !STACK_KEYS.contains(key) && !key.startsWith("x-"))
        || service.path("depends_on").findValuesAsText("condition").stream()
            .anyMatch(condition -> !condition.equals("service_started"));
  }
}
