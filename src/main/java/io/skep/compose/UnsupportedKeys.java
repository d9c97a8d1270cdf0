package io.skep.compose;

import io.skep.model.Spelling;
import java.util.Map;
import java.util.Set;

/**
 * Reports the keys of a Compose or stack file that Skep has not used, as warnings or errors. {@link
 * KnownDifference} lists how Skep deviates from Docker Compose; this class adds the cases for files
 * that are read as stack files, as by {@code docker stack deploy}.
 */
final class UnsupportedKeys {
  private static final String READ_AS_COMPOSE = "--read-as compose honours it";

  /** Compose-only keys without which a stack's service behaves the same, with the reasons. */
  private static final Map<String, String> HARMLESS_IN_STACKS =
      Map.of(
          "container_name",
          "containers are named after their tasks; --read-as compose makes it an alias",
          "expose",
          "services in a network reach all ports of each other",
          "pull_policy",
          KnownDifference.PULL_REFRESH.text());

  /** Compose-only keys that are ignored in a stack file, with a warning. */
  private static final Set<String> IGNORED_IN_STACKS =
      Set.of(
          """
      links external_links privileged cgroup_parent cgroupns_mode ipc pid userns_mode domainname
      ipv4_address cpu_shares cpuset oom_kill_disable mem_swappiness memswap_limit
      """
              .split("\\s+"));

  /** Compose-only keys that a stack file must not have, since ignoring them breaks a service. */
  private static final Set<String> REFUSED_IN_STACKS =
      Set.of("volumes_from", "device_cgroup_rules", "runtime", "cgroup", "uts");

  /** Errors in a Compose file, but only warnings in a stack file, where no effect is expected. */
  private static final Set<KnownDifference> WARNED_IN_STACKS =
      Set.of(
          KnownDifference.MAC_ADDRESS,
          KnownDifference.IPV6_ADDRESS,
          KnownDifference.GW_PRIORITY,
          KnownDifference.BLOCK_LIMITS);

  private static final String UNRESOLVED = "docker compose config resolves it";

  /** Remedies for keys that the output of a current {@code docker compose config} never has. */
  private static final Map<String, String> REMEDIES =
      Map.of(
          "env_file",
          UNRESOLVED,
          "extends",
          UNRESOLVED,
          "include",
          UNRESOLVED,
          "volume_driver",
          "name the driver in the top-level volumes");

  private UnsupportedKeys() {}

  static void report(Project project, Value value, Set<String> knownKeys) {
    String key = value.key();
    KnownDifference difference = KnownDifference.forUnreadKey(key).orElse(null);
    boolean isComposeOnly =
        HARMLESS_IN_STACKS.containsKey(key)
            || IGNORED_IN_STACKS.contains(key)
            || REFUSED_IN_STACKS.contains(key);
    if (difference == null && !isComposeOnly && !REMEDIES.containsKey(key)) {
      value.refuse(
          "unknown key", Spelling.suggest(key, knownKeys).orElse("a key that Skep supports"));
    } else if (value.isBlank()) {
      value.markHandled();
    } else if (isComposeOnly) {
      reportInStack(value);
    } else if (difference == null) {
      value.refuse("no " + key + "; " + REMEDIES.get(key));
    } else if (!project.isCompose() && WARNED_IN_STACKS.contains(difference)) {
      value.ignore(difference.text());
    } else {
      value.report(difference);
    }
  }

  private static void reportInStack(Value value) {
    String key = value.key();
    String harmless = HARMLESS_IN_STACKS.get(key);
    if (REFUSED_IN_STACKS.contains(key)) {
      value.refuse("no " + key + "; " + READ_AS_COMPOSE);
    } else if (harmless == null) {
      value.ignore(READ_AS_COMPOSE);
    } else if (key.equals("pull_policy") && !value.text().equals("always")) {
      value.ignore(
          "a registry's image takes the place of a local one; name the image by its digest");
    } else {
      value.ignoreHarmless(harmless);
    }
  }
}
