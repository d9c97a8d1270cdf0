package io.skep.compose;

import io.skep.model.Spelling;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Says what becomes of the keys that have no equivalent in a swarm. */
final class UnsupportedKeys {
  /** Keys without which a service still does its work, or that stack files may have. */
  private static final Map<String, String> IGNORED =
      table(
          """
      build: images are not built; push the image first
      container_name: containers are named after their tasks; use the service's name
      expose: services in a network reach all ports of each other
      links external_links: services in a network reach each other by name and alias
      privileged: tasks cannot be privileged; use cap_add and devices
      cgroup_parent cgroupns_mode ipc pid userns_mode: tasks have the engine's default
      domainname: put the domain into hostname
      mac_address ipv4_address ipv6_address: the swarm assigns the addresses of tasks
      attach develop: it applies only to docker compose up and watch
      pull_policy pull_refresh_after: each node pulls an image when it needs it
      annotations: use labels
      app_protocol: it is only a hint
      priority gw_priority: the engine orders the networks of a task
      selinux: label the path on each node
      cpu_count cpu_percent cpu_shares cpuset: use deploy.resources
      blkio_config storage_opt oom_kill_disable: tasks have no such limit
      mem_swappiness memswap_limit: tasks have the engine's default
      """);

  /** Keys without which a service would be wrong. */
  private static final Map<String, String> REFUSED =
      table(
          """
      volumes_from: mount a named volume in both services
      volume_driver: name the driver in the top-level volumes
      gpus: list a CDI name such as nvidia.com/gpu=all in devices
      device_cgroup_rules: list the devices in devices
      runtime: tasks use the default runtime of their engine
      cgroup uts cpu_rt_period cpu_rt_runtime: tasks have the engine's default
      pre_start post_start pre_stop: use the entrypoint, or a job in depends_on
      provider models: a swarm runs only containers
      use_api_socket: mount /var/run/docker.sock
      link_local_ips interface_name: the swarm sets up the interfaces of tasks
      env_file extends include: docker compose config resolves it
      """);

  private UnsupportedKeys() {}

  static void report(Value value, Set<String> known) {
    String reason = IGNORED.get(value.key());
    String remedy = REFUSED.get(value.key());
    if (reason == null && remedy == null) {
      value.refuse(
          "unknown key", Spelling.meant(value.key(), known).orElse("a key that Skep supports"));
    } else if (!value.isBlank() && reason != null) {
      value.ignore(reason);
    } else if (!value.isBlank()) {
      value.refuse("no " + value.key() + "; " + remedy);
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
