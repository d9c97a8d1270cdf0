package io.skep.model.spec.validation;

import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StrictAddresses;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.DnsConfig;
import io.skep.model.spec.container.Privileges;
import io.skep.model.spec.container.SeccompOptions;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Guards the service fields that Docker clients parse strictly: name servers and the seccomp
 * profile. A single unparsable value would make the client fail to list all services and tasks.
 *
 * <p>New invalid values are rejected. Values stored by earlier releases stay in effect, but are
 * displayed in a form that clients can parse.
 */
public final class StrictFields {
  private static final int MAX_QUOTED_LENGTH = 60;

  private StrictFields() {}

  /** Returns the first invalid value in the spec that the previous spec did not already have. */
  static Optional<SpecFault> validate(@Nullable ServiceSpec before, ServiceSpec spec) {
    ContainerSpec old = container(before);
    ContainerSpec next = container(spec);
    return nameservers(next).stream()
        .filter(
            server -> !displayedServer(server).equals(server) && !nameservers(old).contains(server))
        .findFirst()
        .map(server -> invalidValue("name server", server, "an IP address without a port"))
        .or(
            () ->
                Optional.ofNullable(seccomp(next))
                    .filter(it -> !it.equals(seccomp(old)) && !isBase64(it))
                    .map(
                        it ->
                            invalidValue("seccomp profile", it.profile(), "base64 with padding")));
  }

  private static SpecFault invalidValue(String field, @Nullable String value, String expected) {
    String text = SpecFaults.orEmpty(value);
    String excerpt =
        text.length() > MAX_QUOTED_LENGTH ? text.substring(0, MAX_QUOTED_LENGTH) + "..." : text;
    return SpecFault.malformed(
        "invalid %s %s (expected: %s)".formatted(field, SpecFaults.quoted(excerpt), expected));
  }

  public static ServiceSpec parsableByClients(ServiceSpec stored) {
    return stored.withContainer(StrictFields::parsableByClients);
  }

  public static TaskSpec parsableByClients(TaskSpec stored) {
    return stored.withContainer(StrictFields::parsableByClients);
  }

  private static ContainerSpec parsableByClients(ContainerSpec stored) {
    return withSeccomp(withNameservers(stored, displayedServers(stored)), displayedSeccomp(stored));
  }

  /**
   * Restores the stored values where the client sent back the displayed ones, so that an update of
   * something else, such as the replicas, does not change these fields too.
   */
  public static ServiceSpec restoreDnsAndSeccomp(ServiceSpec sent, ServiceSpec stored) {
    ContainerSpec old = container(stored);
    return sent.withContainer(
        next -> {
          boolean sameServers = nameservers(next).equals(displayedServers(old));
          boolean sameSeccomp = Objects.equals(seccomp(next), displayedSeccomp(old));
          return withSeccomp(
              withNameservers(next, nameservers(sameServers ? old : next)),
              seccomp(sameSeccomp ? old : next));
        });
  }

  /** Returns a name server as Docker Engine 29 displays it: empty if it is not an IP address. */
  public static String displayedServer(String server) {
    return StrictAddresses.isScopedAddress(server) ? server : "";
  }

  private static List<String> displayedServers(@Nullable ContainerSpec stored) {
    return nameservers(stored).stream().map(StrictFields::displayedServer).toList();
  }

  /** Re-encodes the profile the way a Go client would send it back; drops it if not base64. */
  private static @Nullable SeccompOptions displayedSeccomp(@Nullable ContainerSpec stored) {
    SeccompOptions seccomp = seccomp(stored);
    if (seccomp == null || SpecFaults.isEmpty(seccomp.profile())) {
      return seccomp;
    }
    try {
      return new SeccompOptions(
          seccomp.mode(), Base64.getEncoder().encodeToString(seccomp.decodedProfile()));
    } catch (IllegalArgumentException notBase64) {
      return new SeccompOptions(seccomp.mode(), null);
    }
  }

  /** Also requires the padding, because Go's decoder does and Java's does not. */
  private static boolean isBase64(SeccompOptions seccomp) {
    try {
      var _ = seccomp.decodedProfile();
      return SpecFaults.orEmpty(seccomp.profile()).replaceAll("[\\r\\n]", "").length() % 4 == 0;
    } catch (IllegalArgumentException notBase64) {
      return false;
    }
  }

  private static @Nullable ContainerSpec container(@Nullable ServiceSpec spec) {
    TaskSpec task = spec == null ? null : spec.taskTemplate();
    return task == null ? null : task.containerSpec();
  }

  private static List<String> nameservers(@Nullable ContainerSpec container) {
    DnsConfig dns = container == null ? null : container.dnsConfig();
    return dns == null ? List.of() : Objects.requireNonNullElse(dns.nameservers(), List.of());
  }

  private static ContainerSpec withNameservers(ContainerSpec container, List<String> servers) {
    DnsConfig dns = container.dnsConfig();
    return dns == null || servers.equals(nameservers(container))
        ? container
        : container.withDnsConfig(dns.withNameservers(servers));
  }

  private static @Nullable SeccompOptions seccomp(@Nullable ContainerSpec container) {
    Privileges privileges = container == null ? null : container.privileges();
    return privileges == null ? null : privileges.seccomp();
  }

  private static ContainerSpec withSeccomp(ContainerSpec container, @Nullable SeccompOptions next) {
    Privileges privileges = container.privileges();
    return privileges == null ? container : container.withPrivileges(privileges.withSeccomp(next));
  }
}
