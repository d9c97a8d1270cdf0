package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The spec of a task's container. */
@DockerJson
public record ContainerSpec(
    @Nullable String image,
    @Nullable Map<String, String> labels,
    @Nullable List<String> command,
    @Nullable List<String> args,
    @Nullable String hostname,
    @Nullable List<String> env,
    @Nullable String dir,
    @Nullable String user,
    @Nullable List<String> groups,
    @Nullable Privileges privileges,
    @Nullable Boolean init,
    @Nullable String stopSignal,
    @JsonProperty("TTY") @OmitZero boolean tty,
    @OmitZero boolean openStdin,
    @OmitZero boolean readOnly,
    @Nullable List<Mount> mounts,
    @Nullable Long stopGracePeriod,
    @Nullable Healthcheck healthcheck,
    @Nullable List<String> hosts,
    @JsonProperty("DNSConfig") @Nullable DnsConfig dnsConfig,
    @Nullable List<SecretReference> secrets,
    @Nullable List<ConfigReference> configs,
    @Nullable String isolation,
    @Nullable Map<String, String> sysctls,
    @Nullable List<String> capabilityAdd,
    @Nullable List<String> capabilityDrop,
    @Nullable List<Ulimit> ulimits,
    @OmitZero long oomScoreAdj) {
  public ContainerSpec {
    labels = Immutable.sorted(labels);
    command = Immutable.list(command);
    args = Immutable.list(args);
    env = Immutable.list(env);
    groups = Immutable.list(groups);
    mounts = Immutable.list(mounts);
    hosts = Immutable.list(hosts);
    secrets = Immutable.list(secrets);
    configs = Immutable.list(configs);
    sysctls = Immutable.sorted(sysctls);
    capabilityAdd = Immutable.list(capabilityAdd);
    capabilityDrop = Immutable.list(capabilityDrop);
    ulimits = Immutable.list(ulimits);
  }

  /** Returns a copy with the three fields in which templates are allowed replaced. */
  public ContainerSpec withHostnameEnvMounts(
      @Nullable String newHostname,
      @Nullable List<String> newEnv,
      @Nullable List<Mount> newMounts) {
    return new ContainerSpec(
        image,
        labels,
        command,
        args,
        newHostname,
        newEnv,
        dir,
        user,
        groups,
        privileges,
        init,
        stopSignal,
        tty,
        openStdin,
        readOnly,
        newMounts,
        stopGracePeriod,
        healthcheck,
        hosts,
        dnsConfig,
        secrets,
        configs,
        isolation,
        sysctls,
        capabilityAdd,
        capabilityDrop,
        ulimits,
        oomScoreAdj);
  }

  /** Returns the form that Docker Swarm stores, with the given isolation mode. */
  public ContainerSpec normalized(String newIsolation) {
    return new ContainerSpec(
        image,
        labels,
        command,
        args,
        hostname,
        env,
        dir,
        user,
        groups,
        privileges == null ? null : privileges.normalized(),
        init,
        stopSignal,
        tty,
        openStdin,
        readOnly,
        mounts == null ? null : mounts.stream().map(Mount::normalized).toList(),
        stopGracePeriod,
        healthcheck,
        hosts,
        dnsConfig,
        secrets,
        configs,
        newIsolation,
        sysctls,
        capabilityAdd,
        capabilityDrop,
        ulimits == null ? null : ulimits.stream().map(Ulimit::normalized).toList(),
        oomScoreAdj);
  }

  /** Returns a copy with the given stop grace period, in nanoseconds, and DNS settings. */
  public ContainerSpec withDefaults(long stopGrace, DnsConfig dns) {
    return with(privileges, stopGrace, dns);
  }

  public ContainerSpec withPrivileges(@Nullable Privileges next) {
    return with(next, stopGracePeriod, dnsConfig);
  }

  public ContainerSpec withDnsConfig(@Nullable DnsConfig next) {
    return with(privileges, stopGracePeriod, next);
  }

  private ContainerSpec with(
      @Nullable Privileges newPrivileges, @Nullable Long stopGrace, @Nullable DnsConfig dns) {
    return new ContainerSpec(
        image,
        labels,
        command,
        args,
        hostname,
        env,
        dir,
        user,
        groups,
        newPrivileges,
        init,
        stopSignal,
        tty,
        openStdin,
        readOnly,
        mounts,
        stopGrace,
        healthcheck,
        hosts,
        dns,
        secrets,
        configs,
        isolation,
        sysctls,
        capabilityAdd,
        capabilityDrop,
        ulimits,
        oomScoreAdj);
  }

  public ContainerSpec withImage(String next) {
    return new ContainerSpec(
        next,
        labels,
        command,
        args,
        hostname,
        env,
        dir,
        user,
        groups,
        privileges,
        init,
        stopSignal,
        tty,
        openStdin,
        readOnly,
        mounts,
        stopGracePeriod,
        healthcheck,
        hosts,
        dnsConfig,
        secrets,
        configs,
        isolation,
        sysctls,
        capabilityAdd,
        capabilityDrop,
        ulimits,
        oomScoreAdj);
  }

  /** Returns a copy with the label set, or removed if the value is null. */
  public ContainerSpec withLabel(String key, @Nullable String value) {
    Map<String, String> next = new TreeMap<>(labels == null ? Map.of() : labels);
    next.compute(key, (_, _) -> value);
    return new ContainerSpec(
        image,
        next,
        command,
        args,
        hostname,
        env,
        dir,
        user,
        groups,
        privileges,
        init,
        stopSignal,
        tty,
        openStdin,
        readOnly,
        mounts,
        stopGracePeriod,
        healthcheck,
        hosts,
        dnsConfig,
        secrets,
        configs,
        isolation,
        sysctls,
        capabilityAdd,
        capabilityDrop,
        ulimits,
        oomScoreAdj);
  }

  /** Returns a copy with new secret and config IDs. A mapper gets the current ID and the name. */
  public ContainerSpec withSecretAndConfigIds(
      BinaryOperator<String> secretMapper, BinaryOperator<String> configMapper) {
    return mapSecretsAndConfigs(
        each -> each.withId(secretMapper), each -> each.withId(configMapper));
  }

  public ContainerSpec mapSecretsAndConfigs(
      UnaryOperator<SecretReference> secretMapper, UnaryOperator<ConfigReference> configMapper) {
    return new ContainerSpec(
        image,
        labels,
        command,
        args,
        hostname,
        env,
        dir,
        user,
        groups,
        privileges,
        init,
        stopSignal,
        tty,
        openStdin,
        readOnly,
        mounts,
        stopGracePeriod,
        healthcheck,
        hosts,
        dnsConfig,
        secrets == null ? null : secrets.stream().map(secretMapper).toList(),
        configs == null ? null : configs.stream().map(configMapper).toList(),
        isolation,
        sysctls,
        capabilityAdd,
        capabilityDrop,
        ulimits,
        oomScoreAdj);
  }

  public ContainerSpec withMounts(List<Mount> next) {
    return new ContainerSpec(
        image,
        labels,
        command,
        args,
        hostname,
        env,
        dir,
        user,
        groups,
        privileges,
        init,
        stopSignal,
        tty,
        openStdin,
        readOnly,
        next,
        stopGracePeriod,
        healthcheck,
        hosts,
        dnsConfig,
        secrets,
        configs,
        isolation,
        sysctls,
        capabilityAdd,
        capabilityDrop,
        ulimits,
        oomScoreAdj);
  }

  /** Whether the container may write to a named volume or a host path other than a socket. */
  public boolean writesToStorage() {
    return mounts != null
        && mounts.stream().anyMatch(mount -> mount.allowsWrites() && !mount.hasSocketSource());
  }
}
