package io.skep.model.spec;

import io.skep.model.Feature;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The {@code docker run} options that a service spec has no field for. Each is set by a container
 * label. Only labels in the spec count, never those that a container inherits from its image.
 */
public enum ContainerOption {
  PRIVILEGED("io.skep.option.privileged", "true", "true"),
  NETWORK(
      "io.skep.option.network",
      "none|" + Syntax.CONTAINER_REFERENCE,
      "none, service:NAME or container:NAME"),
  PID(
      "io.skep.option.pid",
      "host|" + Syntax.CONTAINER_REFERENCE,
      "host, service:NAME or container:NAME"),
  IPC(
      "io.skep.option.ipc",
      "none|private|shareable|host|" + Syntax.CONTAINER_REFERENCE,
      "none, private, shareable, host, service:NAME or container:NAME"),
  UTS("io.skep.option.uts", "host", "host"),
  USERNS("io.skep.option.userns", "host", "host"),
  CGROUPNS("io.skep.option.cgroupns", "host|private", "host or private"),
  CGROUP_PARENT("io.skep.option.cgroup-parent", "[\\w./:@-]+", "the name of a control group"),
  RUNTIME("io.skep.option.runtime", Syntax.NAME, "the name of a runtime"),
  APPARMOR("io.skep.option.apparmor", "[\\w./-]+", "the name of a profile"),
  SYSTEMPATHS("io.skep.option.systempaths", "unconfined", "unconfined"),
  DEVICE_CGROUP_RULE(
      "io.skep.option.device-cgroup-rule",
      Syntax.list("[acb] (\\d{1,9}|\\*):(\\d{1,9}|\\*) [rwm]{1,3}"),
      "rules such as c 189:* rwm"),
  OOM_KILL_DISABLE("io.skep.option.oom-kill-disable", "true", "true"),
  VOLUMES_FROM(
      "io.skep.option.volumes-from",
      Syntax.list(Syntax.CONTAINER_REFERENCE + "(:r[ow])?"),
      "service:NAME or container:NAME, perhaps with :ro"),
  /** Networks of the node's Docker Engine that the container joins; see {@link LocalNetwork}. */
  LOCAL_NETWORKS(
      "io.skep.option.local-networks",
      Syntax.list(LocalNetwork.SYNTAX),
      "NAME[@ADDRESS] [ALIAS...]"),
  /** Static addresses, which the task's overlay networks must reserve as auxiliary addresses. */
  IP("io.skep.option.ip", Syntax.list(Syntax.IPV4), "IPv4 addresses"),
  CPU_SHARES("io.skep.option.cpu-shares", "\\d{1,6}", "a whole number below 1000000"),
  CPUSET_CPUS(
      "io.skep.option.cpuset-cpus",
      Syntax.list("\\d{1,4}(-\\d{1,4})?"),
      "processors such as 0-2,5"),
  /** The engine's soft limit only. Unlike the spec's field, it reserves nothing on the node. */
  MEMORY_RESERVATION("io.skep.option.memory-reservation", "\\d{1,18}", "a number of bytes"),
  DOMAINNAME("io.skep.option.domainname", "[\\w.-]{1,64}", "a domain of up to 64 characters"),
  EXPOSE("io.skep.option.expose", Syntax.list("\\d{1,5}/(tcp|udp|sctp)"), "ports such as 80/tcp"),
  /** When a node pulls the image. "taken-over" is "missing" for a former Compose project. */
  PULL(
      "io.skep.option.pull",
      "always|missing|taken-over|never",
      "always, missing, taken-over or never"),
  /** Drops the entrypoint of the image. */
  ENTRYPOINT("io.skep.option.entrypoint", "none", "none");

  /** The prefix of a value that refers to another service's container on the same node. */
  public static final String SERVICE_PREFIX = "service:";

  private static final int MAX_VALUE_LENGTH = 16_000;

  static final class Syntax {
    static final String NAME = "\\w[\\w.-]*";
    static final String CONTAINER_REFERENCE = "(service|container):" + NAME;
    static final String IPV4 = "\\d{1,3}(?:\\.\\d{1,3}){3}";

    private Syntax() {}

    /** A comma-separated list. Possessive, so that a long list cannot overflow the stack. */
    static String list(String item) {
      return item + "(?:," + item + ")*+";
    }
  }

  private final String label;
  private final Pattern syntax;
  private final String expected;

  ContainerOption(String label, String syntax, String expected) {
    this.label = label;
    this.syntax = Pattern.compile(syntax);
    this.expected = expected;
  }

  public String label() {
    return label;
  }

  /** Describes the valid values, for error messages. */
  public String expected() {
    return expected;
  }

  /** Returns the feature that all nodes of the swarm must support before the option can be used. */
  public Feature feature() {
    return this == MEMORY_RESERVATION ? Feature.MEMORY_RESERVATION : Feature.CONTAINER_OPTIONS;
  }

  public boolean isValidValue(String value) {
    return value.length() <= MAX_VALUE_LENGTH && syntax.matcher(value).matches();
  }

  /** Whether this value gives a container access to its host or to another container. */
  public boolean breaksIsolation(String value) {
    return switch (this) {
      case IP, CPU_SHARES, CPUSET_CPUS, MEMORY_RESERVATION, DOMAINNAME, EXPOSE, PULL, ENTRYPOINT ->
          false;
      case NETWORK, IPC, CGROUPNS -> !value.matches("none|private|shareable");
      case PRIVILEGED,
          PID,
          UTS,
          USERNS,
          CGROUP_PARENT,
          RUNTIME,
          APPARMOR,
          SYSTEMPATHS,
          DEVICE_CGROUP_RULE,
          OOM_KILL_DISABLE,
          VOLUMES_FROM,
          LOCAL_NETWORKS ->
          true;
    };
  }

  /** Returns the options that a task's labels set, valid or not. */
  public static Map<ContainerOption, String> of(@Nullable TaskSpec task) {
    ContainerSpec container = task == null ? null : task.containerSpec();
    Map<String, String> labels = container == null ? null : container.labels();
    if (labels == null
        || labels.keySet().stream().noneMatch(key -> key.startsWith("io.skep.option."))) {
      return Map.of();
    }
    Map<ContainerOption, String> options = new EnumMap<>(ContainerOption.class);
    for (ContainerOption option : values()) {
      String value = Objects.requireNonNullElse(labels.get(option.label()), "");
      if (!value.isEmpty()) {
        options.put(option, value);
      }
    }
    return Collections.unmodifiableMap(options);
  }

  public static Optional<SpecFault> validate(Map<ContainerOption, String> options) {
    return options.entrySet().stream()
        .filter(each -> !each.getKey().isValidValue(each.getValue()))
        .findFirst()
        .map(
            each ->
                SpecFault.malformed(
                    "label %s: %s (expected: %s)"
                        .formatted(
                            each.getKey().label(),
                            SpecFaults.quoted(each.getValue()),
                            each.getKey().expected)));
  }
}
