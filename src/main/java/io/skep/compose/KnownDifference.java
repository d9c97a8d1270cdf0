package io.skep.compose;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Every way in which a Compose file behaves differently under Skep than under {@code docker compose
 * up}. The warnings and errors of a deployment plan and the tables in {@code
 * docs/reference/compose-files.md} and {@code compatibility.md} are generated from this list.
 * {@code InspectLikeComposeTest} runs every key under both, and fails on any other difference.
 */
public enum KnownDifference {
  BUILD(
      ignored("services.build"),
      "if it is not built",
      "without --build, the existing image is used"),
  SELINUX(
      harmless("services.volumes.bind.selinux"),
      "",
      "on nodes that enforce SELinux, label the path yourself",
      "container.Mounts[*].Mode=*,z"),
  BRIDGE_NAME(
      ignored("networks.driver_opts"),
      "with the name of a bridge",
      "the host has no device for an overlay network, so its rules do not match",
      "network.Options.com.docker.network.bridge.name"),
  PRIORITY(ignored("services.networks.priority"), "", "the engine orders the networks of a task"),
  ENDPOINT_OPTIONS(
      ignored("services.networks.driver_opts"),
      "",
      "the interface of a task takes no options; set kernel parameters in sysctls",
      "container.NetworkSettings.Networks.*.DriverOpts.*"),
  ANNOTATIONS(
      harmless("services.annotations"), "", "use labels", "container.HostConfig.Annotations.*"),
  ONLY_UP(
      harmless("services.attach services.develop"),
      "",
      "it applies only to docker compose up and watch"),
  PULL_REFRESH(
      harmless("services.pull_refresh_after"), "", "each node pulls an image when it needs it"),
  APP_PROTOCOL(harmless("services.ports.app_protocol"), "", "it is only a hint"),
  WINDOWS(
      harmless("services.cpu_count services.cpu_percent services.credential_spec.config"),
      "",
      "it applies only to Windows containers",
      "container.HostConfig.CpuCount"),

  LOOPBACK_V6(refused("services.ports.host_ip"), "with only ::1", "use 127.0.0.1, or mode: host"),
  SHARED_PORT(
      refused("services.ports.published"),
      "that another service has on another address",
      "a port belongs to one service on all addresses; publish another one"),
  CHANGED_SUBNET(
      refused("networks.ipam.config.subnet"),
      "other than that of the existing network",
      "a network is never replaced; give it another name in the files, or remove the stack first"),
  GPUS(refused("services.gpus"), "", "list a CDI name such as nvidia.com/gpu=all in devices"),
  DEVICE_DRIVER(
      refused("services.deploy.resources.reservations.devices"),
      "with a driver other than cdi",
      "use driver: cdi, with device_ids such as nvidia.com/gpu=all"),
  HOST_DRIVER(
      refused("networks.driver"),
      "with macvlan, ipvlan or host",
      "create the network with docker network create, and declare it as external"),
  BRIDGE_OPTION(
      refused("networks.driver_opts"),
      "that restrict a bridge's traffic",
      "create the bridge with docker network create, and declare it as external"),
  NO_IPV4(
      refused("networks.enable_ipv4"),
      "with false",
      "an overlay network always has IPv4; remove the key"),
  MAC_ADDRESS(
      refused("services.mac_address services.networks.mac_address"),
      "",
      "it follows from the IPv4 address; set ipv4_address"),
  IPV6_ADDRESS(
      refused("services.networks.ipv6_address"),
      "unless it has the place of ipv4_address in its subnet",
      "it follows from the IPv4 address; set ipv4_address"),
  GW_PRIORITY(
      refused("services.networks.gw_priority"), "", "keep one network that is not internal"),
  INTERFACES(
      refused("services.networks.link_local_ips services.networks.interface_name"),
      "",
      "the swarm sets up the interfaces of tasks; remove the key"),
  EXTERNAL_ALIAS(
      refused("services.external_links"),
      "with an alias",
      "give that container a network alias, or use its name"),
  SECCOMP(
      refused("services.security_opt"),
      "with a seccomp profile",
      "set the profile in the engine's daemon.json"),
  BLOCK_LIMITS(
      refused("services.blkio_config services.storage_opt"),
      "",
      "set the limit for the engine, or for a cgroup_parent"),
  REAL_TIME(
      refused("services.cpu_rt_period services.cpu_rt_runtime"), "", "set it for a cgroup_parent"),
  HOOKS(
      refused("services.pre_start services.post_start services.pre_stop"),
      "",
      "use the entrypoint, or a job in depends_on"),
  API_SOCKET(refused("services.use_api_socket"), "", "mount /var/run/docker.sock"),
  PROVIDERS(
      refused("services.provider services.models models"),
      "",
      "a swarm runs only containers; run the program as a service"),

  FIXED_ADDRESS(
      warned("services.networks.ipv4_address"),
      "in an overlay network",
      "the host cannot reach this address; publish the port on 127.0.0.1, or use an external network from docker network create"),
  GATEWAY_NOT_ON_HOST(
      warned("networks.ipam.config.gateway"),
      "",
      "the host lacks this address; use extra_hosts: host.docker.internal:host-gateway, or an external network from docker network create"),
  PROXY_IN_HOST_NETWORK(
      warned("services.network_mode"),
      "with host, beside a mount of docker.sock",
      "the service cannot reach the addresses of other containers of stacks; let it join their networks and publish its ports"),
  TRAEFIK_ON_SEVERAL_NODES(
      warned("services.labels"),
      "of Traefik, on several nodes",
      "its Docker provider sees only its own node; set x-skep-format: compose and constrain the service to that node"),
  DEFAULT_ROUTE(
      warned("services.cap_add services.privileged"),
      "with NET_ADMIN",
      "the default route is not on eth0; in firewall rules, name the interface that ip route shows, or use network_mode: bridge"),
  PORT_RANGE(
      warned("services.ports.published"),
      "with a range for one target",
      "all replicas share the first port of the range that no other service publishes"),
  TMPFS_OPTION(
      warned("services.tmpfs"),
      "with an option that Skep does not know",
      "the tmpfs is mounted without this option"),
  MOUNTED_FILE(
      warned("secrets.file configs.file"),
      "that is empty, too large or a directory",
      "a swarm cannot store it, so it is mounted from the service's node"),
  LONG_NAME(
      warned("services"),
      "with a name that is, with the stack's, above 63 characters",
      "the name is cut and ends with a digest; in networks, the service has its key as a name"),

  OVERLAYS(
      silent(""),
      "networks",
      "they are overlay networks with smaller subnets and a smaller MTU, which plain containers can join. Skep assigns the addresses, and the host has none",
      "network.Driver",
      "network.Scope",
      "network.Attachable",
      "network.Peers[*].*",
      "network.Options.com.docker.network.driver.overlay.vxlanid_list",
      "network.IPAM.Config.Subnet=<address>/*",
      "network.IPAM.Config.Gateway",
      "network.IPAM.Config.AuxiliaryAddresses.*_*",
      "network.Containers.*.IPv4Address=<address>/*",
      "container.HostConfig.NetworkMode=*_*",
      "container.HostConfig.NetworkMode=bridge",
      "container.NetworkSettings.Networks.*.Gateway",
      "container.NetworkSettings.Networks.*.IPv6Gateway",
      "container.NetworkSettings.Networks.*.IPPrefixLen",
      "container.NetworkSettings.Networks.*.IPAMConfig.IPv4Address=<address>"),
  EXTERNAL_ACCESS(
      silent(""),
      "external access",
      "a separate bridge provides it, except in internal networks, so a container has one more interface",
      "container.NetworkSettings.Networks.docker_gwbridge.*"),
  NAME_SERVER(
      silent(""),
      "name resolution",
      "the node answers for the names of services, so docker inspect shows its address and no aliases",
      "container.HostConfig.Dns",
      "container.NetworkSettings.Networks.*.Aliases",
      "container.NetworkSettings.Networks.*.DNSNames",
      "container.NetworkSettings.Networks.*.Links"),
  EXTRA_DNS_NAMES(
      silent(""),
      "names of services",
      "all containers can resolve the alias of a link, and a service that has exited keeps its names"),
  SECOND_NAME_SERVER(
      silent("networks.internal"),
      "",
      "on older engines, a task with only internal networks has a second name server in /etc/resolv.conf"),
  TASK_NAMES(
      silent(""),
      "names of containers",
      "a container is named after its task. Compose's name for it resolves in its networks, and commands accept it",
      "container.Name",
      "network.Containers.*.Name"),
  LABELS(
      silent(""),
      "labels",
      "objects also have the labels of Swarm and Skep. They lack those by which Compose manages its own objects, so that it leaves them alone",
      "container.Config.Labels.com.docker.swarm.*",
      "container.Config.Labels.io.skep.*",
      "*.Labels.com.docker.stack.namespace",
      "*.Labels.com.docker.compose.config-hash",
      "*.Labels.com.docker.compose.version",
      "container.Config.Labels.com.docker.compose.oneoff",
      "container.Config.Labels.com.docker.compose.depends_on",
      "container.Config.Labels.com.docker.compose.image*",
      "container.Config.Labels.com.docker.compose.project.*",
      "network.Labels.com.docker.compose.network",
      "network.Labels.com.docker.compose.project"),
  RESTARTS(
      silent(""),
      "restarts",
      "Skep restarts a container, so the engine has no restart policy for it. A one-off service does not run again when you deploy unchanged files",
      "container.HostConfig.RestartPolicy.*"),
  IMAGE_NAMES(
      silent(""),
      "names of images",
      "they always have a tag, and a build has a tag of its own",
      "container.Config.Image"),
  EXPLICIT_DEFAULTS(
      silent(""),
      "defaults",
      "a container is created as by Swarm, without attached output and with the default isolation spelled out. That has no effect",
      "container.Config.AttachStdout",
      "container.Config.AttachStderr",
      "container.HostConfig.Isolation=default"),
  MESH(
      silent("services.ports"),
      "",
      "the routing mesh publishes them, so the engine does not list them",
      "container.HostConfig.PortBindings.*",
      "container.NetworkSettings.Ports.*"),
  MOUNT_NOTATION(
      silent("services.volumes services.tmpfs"),
      "",
      "the same mounts are sent to the engine in another notation",
      "container.HostConfig.Binds",
      "container.HostConfig.Tmpfs.*",
      "container.HostConfig.Mounts[*].Type",
      "container.HostConfig.Mounts[*].Source",
      "container.HostConfig.Mounts[*].Target",
      "container.HostConfig.Mounts[*].ReadOnly",
      "container.HostConfig.Mounts[*].BindOptions.CreateMountpoint",
      "container.HostConfig.Mounts[*].BindOptions.Propagation=rprivate",
      "container.HostConfig.Mounts[*].VolumeOptions.Labels.*",
      "container.HostConfig.Mounts[*].VolumeOptions.DriverConfig.*",
      "container.Mounts[*].Mode"),
  TMPFS_MOUNTS(
      silent("services.volumes.tmpfs"),
      "",
      "the engine does not list the tmpfs among the mounts",
      "container.Mounts[*].*",
      "container.HostConfig.Mounts[*].TmpfsOptions.*"),
  IMAGE_MOUNTS(
      silent("services.volumes.image"),
      "",
      "a mount of an image that the stack builds names the deployed build",
      "container.Mounts[*].Name"),
  ANONYMOUS_VOLUMES(
      silent("services.volumes services.volumes_from"),
      "with an anonymous volume",
      "it is named after the slot, and survives the removal of the stack",
      "container.Mounts[*].Name=<id>",
      "container.Mounts[*].Name=*.anonymous-*",
      "container.Mounts[*].Source=*/<id>/_data",
      "container.Mounts[*].Source=*.anonymous-*"),
  READ_ONLY_FROM(
      silent("services.volumes_from"),
      "with ro",
      "the volumes are read-only, as the specification says. Compose 5.5 leaves them writable",
      "container.HostConfig.VolumesFrom",
      "container.Mounts[*].RW"),
  VOLUME_LABELS(
      silent("services.volumes.volume.labels"),
      "",
      "the volume gets these labels, which Compose gives only to the mount",
      "volume.Labels.*"),
  SECRET_COPIES(
      silent("services.secrets services.configs"),
      "",
      "they are read-only copies in memory, by default readable by every user in the container. A change of the file takes effect with the next deployment",
      "container.Mounts[*].*",
      "container.HostConfig.Mounts[*].Type",
      "container.HostConfig.Mounts[*].Source",
      "container.HostConfig.Mounts[*].Target",
      "container.HostConfig.Mounts[*].ReadOnly"),
  CPU_QUOTA(
      silent("services.cpu_quota services.cpu_period"),
      "",
      "they become the same share of a CPU in the engine's default period",
      "container.HostConfig.CpuQuota",
      "container.HostConfig.CpuPeriod",
      "container.HostConfig.NanoCpus"),
  EMPTY_ENTRYPOINT(
      silent("services.entrypoint"),
      "if empty",
      "the command becomes the entrypoint, and runs the same process",
      "container.Config.Cmd",
      "container.Config.Entrypoint");

  /** How a deployment plan reports a difference. */
  public enum Verdict {
    REFUSED,
    /** The key has no effect, with a warning. */
    IGNORED,
    /** The key has no effect, and the service behaves the same without it; a minor warning. */
    HARMLESS,
    /** The key has a different effect, with a warning. */
    WARNED,
    /** Only in the manual, because it affects every stack or changes nothing for a service. */
    SILENT
  }

  private record VerdictAndKeys(Verdict verdict, String keys) {}

  private final Verdict verdict;
  private final String keys;
  private final String when;
  private final String text;
  private final String fields;

  KnownDifference(VerdictAndKeys subject, String when, String text, String... fields) {
    this.verdict = subject.verdict();
    this.keys = subject.keys();
    this.when = when;
    this.text = text;
    this.fields = String.join(" ", fields);
  }

  private static VerdictAndKeys refused(String keys) {
    return new VerdictAndKeys(Verdict.REFUSED, keys);
  }

  private static VerdictAndKeys ignored(String keys) {
    return new VerdictAndKeys(Verdict.IGNORED, keys);
  }

  private static VerdictAndKeys harmless(String keys) {
    return new VerdictAndKeys(Verdict.HARMLESS, keys);
  }

  private static VerdictAndKeys warned(String keys) {
    return new VerdictAndKeys(Verdict.WARNED, keys);
  }

  private static VerdictAndKeys silent(String keys) {
    return new VerdictAndKeys(Verdict.SILENT, keys);
  }

  public Verdict verdict() {
    return verdict;
  }

  /** The keys that cause it, as paths in the Compose schema; none if it affects every stack. */
  public List<String> keys() {
    return splitAtSpaces(keys);
  }

  /** The values for which the keys cause the difference, empty for all; without keys, a topic. */
  public String when() {
    return when;
  }

  /** The reason or remedy that is shown to the user. */
  public String text() {
    return text;
  }

  /** The {@code docker inspect} fields that differ, as KIND.PATH[=VALUE]; * matches any text. */
  public List<String> fields() {
    return splitAtSpaces(fields);
  }

  private static List<String> splitAtSpaces(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }

  /** Returns the entry for a key that no converter has read, matched by its last segment. */
  static Optional<KnownDifference> forUnreadKey(String key) {
    return Stream.of(values())
        .filter(each -> each.verdict() != Verdict.WARNED && each.verdict() != Verdict.SILENT)
        .filter(each -> each.when.isEmpty() || each == IPV6_ADDRESS)
        .filter(each -> each.keys().stream().anyMatch(path -> ("." + path).endsWith("." + key)))
        .findFirst();
  }
}
