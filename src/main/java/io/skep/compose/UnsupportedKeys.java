package io.skep.compose;

import io.skep.model.Spelling;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Says what becomes of the keys that no other class has read. */
final class UnsupportedKeys {
  /** Keys without which a service does the same. */
  private static final Map<String, String> HARMLESS =
      table(
          """
      container_name: containers are named after their tasks; --read-as compose makes it an alias
      expose: services in a network reach all ports of each other
      attach develop: it applies only to docker compose up and watch
      pull_policy pull_refresh_after: each node pulls an image when it needs it
      annotations: use labels
      selinux: on nodes that enforce SELinux, label the path yourself
      app_protocol: it is only a hint
      cpu_count cpu_percent: it applies only to Windows containers
      """);

  /** Keys without which a service loses no data and no isolation, and runs no job again. */
  private static final Map<String, String> IGNORED =
      table(
          """
      priority: the engine orders the networks of a task
      """);

  /** Keys that a Compose file honours. Stack files may have them, and they have no effect there. */
  private static final Set<String> OF_COMPOSE =
      Set.of(
          """
      links external_links privileged cgroup_parent cgroupns_mode ipc pid userns_mode domainname
      ipv4_address cpu_shares cpuset oom_kill_disable mem_swappiness memswap_limit
      """
              .split("\\s+"));

  /** Keys that are refused in a Compose file, and have no effect in other files. */
  private static final Map<String, String> NOT_IN_COMPOSE =
      table(
          """
      mac_address ipv6_address: it follows from the IPv4 address; set ipv4_address
      gw_priority: keep one network that is not internal
      blkio_config storage_opt: set the limit for the engine, or for a cgroup_parent
      """);

  /** Keys without which a service would be wrong. */
  private static final Map<String, String> REFUSED =
      table(
          """
      volumes_from device_cgroup_rules runtime cgroup uts: --read-as compose honours it
      volume_driver: name the driver in the top-level volumes
      gpus: list a CDI name such as nvidia.com/gpu=all in devices
      cpu_rt_period cpu_rt_runtime: set it for a cgroup_parent
      pre_start post_start pre_stop: use the entrypoint, or a job in depends_on
      provider models: a swarm runs only containers
      use_api_socket: mount /var/run/docker.sock
      link_local_ips interface_name: the swarm sets up the interfaces of tasks
      env_file extends include: docker compose config resolves it
      """);

  private UnsupportedKeys() {}

  static void report(Project project, Value value, Set<String> known) {
    String key = value.key();
    String remedy = REFUSED.getOrDefault(key, project.isCompose() ? NOT_IN_COMPOSE.get(key) : null);
    String reason =
        OF_COMPOSE.contains(key)
            ? "--read-as compose honours it"
            : IGNORED.getOrDefault(key, NOT_IN_COMPOSE.get(key));
    String harmless = HARMLESS.get(key);
    if (remedy == null && reason == null && harmless == null) {
      value.refuse("unknown key", Spelling.meant(key, known).orElse("a key that Skep supports"));
    } else if (value.isBlank()) {
      value.skip();
    } else if (remedy != null) {
      value.refuse("no " + key + "; " + remedy);
    } else if (reason != null) {
      value.ignore(reason);
    } else if (key.equals("pull_policy") && !value.text().equals("always")) {
      value.ignore(
          "a registry's image takes the place of a local one; name the image by its digest");
    } else if (harmless != null) {
      value.ignoreHarmless(harmless);
    }
  }

  private static Map<String, String> table(String rows) {
    Map<String, String> table = new HashMap<>();
    rows.lines()
        .map(row -> row.split(": ", 2))
        .forEach(row -> Stream.of(row[0].split(" ")).forEach(key -> table.put(key, row[1])));
    return Map.copyOf(table);
  }
}
