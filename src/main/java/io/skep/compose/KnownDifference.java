package io.skep.compose;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Every way in which a Compose file means something else under Skep than under {@code docker
 * compose up}. The plan's warnings and refusals and the tables in {@code
 * docs/reference/compose-files.md} and {@code compatibility.md} are made from this list. {@code
 * InspectLikeComposeTest} runs every key under both, and fails on any other difference.
 */
public enum KnownDifference {
  BUILD(
      ignored("services.build"),
      "unless it is deployed with --build",
      "without --build, the existing image is used"),
  SELINUX(
      harmless("services.volumes.bind.selinux"),
      "",
      "on nodes that enforce SELinux, label the path yourself"),
  BRIDGE_NAME(
      ignored("networks.driver_opts"),
      "with the name of a bridge",
      "the host has no device for an overlay network, so its rules do not match"),
  PRIORITY(ignored("services.networks.priority"), "", "the engine orders the networks of a task"),
  ANNOTATIONS(harmless("services.annotations"), "", "use labels"),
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
      "it applies only to Windows containers"),

  LOOPBACK_V6(refused("services.ports.host_ip"), "with only ::1", "use 127.0.0.1, or mode: host"),
  SHARED_PORT(
      refused("services.ports.published"),
      "that another service has on another address",
      "a port belongs to one service on all addresses; publish another one"),
  CHANGED_SUBNET(
      refused("networks.ipam.config.subnet"),
      "other than that of the existing network",
      "a network is never replaced; give it another name in the files, or remove the stack first"),
  VOLUME_DRIVER(refused("services.volume_driver"), "", "name the driver in the top-level volumes"),
  GPUS(refused("services.gpus"), "", "list a CDI name such as nvidia.com/gpu=all in devices"),
  DEVICE_DRIVER(
      refused("services.deploy.resources.reservations.devices"),
      "with a driver other than cdi",
      "use driver: cdi, with device_ids such as nvidia.com/gpu=all"),
  HOST_DRIVER(
      refused("networks.driver"),
      "macvlan, ipvlan or host",
      "create the network with docker network create, and declare it as external"),
  BRIDGE_OPTION(
      refused("networks.driver_opts"),
      "that restrict a bridge's traffic",
      "create the bridge with docker network create, and declare it as external"),
  NO_IPV4(
      refused("networks.enable_ipv4"),
      "false",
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
      "the host cannot reach this address; publish the port on 127.0.0.1, or create the network with docker network create and declare it as external"),
  GATEWAY(
      warned("networks.ipam.config.gateway"),
      "",
      "the host does not have this address; reach it by extra_hosts: host.docker.internal:host-gateway, or create the network with docker network create and declare it as external"),
  HOST_PROXY(
      warned("services.network_mode"),
      "host, beside a mount of docker.sock",
      "the service cannot reach the addresses that the socket reports for containers of stacks; let it join their networks and publish its ports"),
  DEFAULT_ROUTE(
      warned("services.cap_add services.privileged"),
      "with NET_ADMIN",
      "the default route is on the last interface, not on eth0; name that one in firewall rules, or use network_mode: bridge"),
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
      "with a full name above 63 characters",
      "the name is cut and ends with a digest; in networks, the service has its key as a name");

  /** What the plan does about a difference. */
  public enum Verdict {
    REFUSED,
    /** The key has no effect, with a warning. */
    IGNORED,
    /** The same, and the service does the same without the key. */
    HARMLESS,
    /** The key has another effect, with a warning. */
    WARNED,
    /** It concerns every stack, or changes nothing for a service, so only the manual has it. */
    SILENT
  }

  private record Subject(Verdict verdict, String keys) {}

  private final Subject subject;
  private final String when;
  private final String text;
  private final List<String> fields;

  KnownDifference(Subject subject, String when, String text, String... fields) {
    this.subject = subject;
    this.when = when;
    this.text = text;
    this.fields = List.of(fields);
  }

  private static Subject refused(String keys) {
    return new Subject(Verdict.REFUSED, keys);
  }

  private static Subject ignored(String keys) {
    return new Subject(Verdict.IGNORED, keys);
  }

  private static Subject harmless(String keys) {
    return new Subject(Verdict.HARMLESS, keys);
  }

  private static Subject warned(String keys) {
    return new Subject(Verdict.WARNED, keys);
  }

  private static Subject silent(String keys) {
    return new Subject(Verdict.SILENT, keys);
  }

  /** Returns what the plan does about it. */
  public Verdict verdict() {
    return subject.verdict();
  }

  /**
   * Returns the keys that cause it, as paths in the specification's schema; none if it concerns
   * every stack.
   */
  public List<String> keys() {
    return subject.keys().isEmpty() ? List.of() : List.of(subject.keys().split(" "));
  }

  /** Returns the values for which the keys cause it, in words; empty for all values. */
  public String when() {
    return when;
  }

  /** Returns the reason or the remedy, as the plan words it. */
  public String text() {
    return text;
  }

  /**
   * Returns what it changes in the output of {@code docker inspect}, as {@code KIND.PATH} or {@code
   * KIND.PATH=VALUE}. A star matches any text.
   */
  public List<String> fields() {
    return fields;
  }

  /** Returns the entry for a key that the conversion has not read, by the key's last part. */
  static Optional<KnownDifference> ofUnread(String key) {
    return Stream.of(values())
        .filter(each -> each.verdict() != Verdict.WARNED && each.verdict() != Verdict.SILENT)
        .filter(each -> each.when.isEmpty() || each == IPV6_ADDRESS)
        .filter(each -> each.keys().stream().anyMatch(path -> ("." + path).endsWith("." + key)))
        .findFirst();
  }
}
