package io.skep.api.swarm;

import io.skep.api.gate.InterfaceNames;
import io.skep.api.gate.SwarmInit;
import io.skep.api.gate.SwarmJoin;
import io.skep.api.http.ApiException;
import io.skep.api.resource.ErrorResponses;
import io.skep.ca.SwarmIdentity;
import io.skep.membership.discovery.Discovery;
import io.skep.model.json.ApiString;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.node.Availability;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.model.spec.validation.OverlaySettings;
import io.skep.model.spec.validation.SwarmSpecs;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates requests to create or join a swarm, in the same order and with the same messages as the
 * engine.
 */
public final class InitChecks {
  private static final String LISTEN =
      "listen address must be an IP address or network interface (with optional port number)";
  private static final String ADVERTISE =
      "advertise address must be a non-zero IP address or network interface (with optional port"
          + " number)";
  private static final String REMOTE = "invalid remote address: %s (expected: host[:port])";
  private static final String DATA_PATH =
      "data path address must be a non-zero IP address or network interface";
  private static final Set<String> AVAILABILITIES = ApiString.all(Availability.values());

  private InitChecks() {}

  /** Validates a request to create a swarm; throws {@link ApiException}. */
  static SwarmInit check(InitRequest asked, Instant now) {
    ErrorResponses.require(SwarmSpecs.unreadable(asked.spec()));
    String listenText = asked.listenAddr() == null ? "" : asked.listenAddr();
    if (listenText.isEmpty()) {
      throw new ApiException(400, "invalid ListenAddr \"\": invalid empty address");
    }
    AddressOption listen =
        AddressOption.parse(listenText, AddressOption.DEFAULT_PORT, LISTEN).resolved(LISTEN);
    AddressOption advertise = advertise(asked.advertiseAddr(), listen);
    AddressOption dataPath = nonZero(asked.dataPathAddr(), 0, DATA_PATH);
    ErrorResponses.require(
        OverlaySettings.fault(asked.dataPathPort(), asked.defaultAddrPool(), asked.subnetSize()));
    OverlaySettings overlays =
        OverlaySettings.of(asked.dataPathPort(), asked.defaultAddrPool(), asked.subnetSize());
    String availability = availability(asked.availability());
    SwarmSpec spec = SwarmSpecs.initial(asked.spec());
    requireValid(spec);
    return new SwarmInit(
        listen.host(),
        listen.port(),
        advertise == null ? null : advertise.host(),
        advertise == null ? listen.port() : advertise.port(),
        dataPath == null ? null : dataPath.host(),
        (int) overlays.dataPathPort(),
        spec,
        availability,
        asked.autoLockManagers() || spec.locksManagers(),
        overlays.pools(),
        overlays.subnetSize(),
        interfaces(listen, advertise, dataPath),
        identity(asked, now));
  }

  private static @Nullable SwarmIdentity identity(InitRequest asked, Instant now) {
    SwarmIdentity identity = asked.skepIdentity();
    Optional<String> fault =
        Optional.ofNullable(identity)
            .flatMap(
                given ->
                    asked.forceNewCluster()
                        ? Optional.of("is set (expected: none with ForceNewCluster)")
                        : given.fault(now));
    if (fault.isPresent()) {
      throw new ApiException(400, "SkepIdentity: " + fault.get());
    }
    return identity;
  }

  /** Validates a request to join a swarm; throws {@link ApiException}. */
  static SwarmJoin check(JoinRequest asked) {
    String listenText = asked.listenAddr() == null ? "" : asked.listenAddr();
    if (listenText.isEmpty()) {
      throw new ApiException(400, "invalid ListenAddr \"\": invalid empty address");
    }
    AddressOption listen =
        AddressOption.parse(listenText, AddressOption.DEFAULT_PORT, LISTEN).resolved(LISTEN);
    List<String> remote = asked.remoteAddrs();
    if (remote == null || remote.isEmpty()) {
      throw new ApiException(400, "at least 1 RemoteAddr is required to join");
    }
    List<String> managers =
        remote.stream()
            .map(each -> each.startsWith(Discovery.SCHEME) ? each : manager(each))
            .toList();
    AddressOption advertise = advertise(asked.advertiseAddr(), listen);
    AddressOption dataPath = nonZero(asked.dataPathAddr(), 0, DATA_PATH);
    return new SwarmJoin(
        listen.host(),
        listen.port(),
        advertise == null ? null : advertise.host(),
        advertise == null ? listen.port() : advertise.port(),
        managers,
        asked.joinToken() == null ? "" : asked.joinToken(),
        availability(asked.availability()),
        dataPath == null ? null : dataPath.host(),
        interfaces(listen, advertise, dataPath));
  }

  private static InterfaceNames interfaces(
      AddressOption listen, @Nullable AddressOption advertise, @Nullable AddressOption dataPath) {
    return new InterfaceNames(
        listen.device(),
        advertise == null ? null : advertise.device(),
        dataPath == null ? null : dataPath.device());
  }

  private static String manager(String address) {
    AddressOption given =
        AddressOption.parse(address, AddressOption.DEFAULT_PORT, REMOTE.formatted(address));
    if (given.host().isEmpty()) {
      throw new ApiException(400, REMOTE.formatted(address));
    }
    return (given.host().contains(":") ? "[" + given.host() + "]" : given.host())
        + ":"
        + given.port();
  }

  private static String availability(@Nullable String asked) {
    String availability = asked == null ? "" : asked;
    if (!availability.isEmpty() && !AVAILABILITIES.contains(availability)) {
      throw new ApiException(500, "invalid Availability: \"" + availability + "\"");
    }
    return availability.isEmpty() ? Availability.ACTIVE.toString() : availability;
  }

  private static @Nullable AddressOption advertise(@Nullable String text, AddressOption listen) {
    AddressOption given = nonZero(text, listen.port(), ADVERTISE);
    return given == null && !listen.isAny() ? listen : given;
  }

  private static @Nullable AddressOption nonZero(@Nullable String text, int port, String refusal) {
    if (text == null || text.isEmpty()) {
      return null;
    }
    AddressOption resolved = AddressOption.parse(text, port, refusal).resolved(refusal);
    if (resolved.isAny()) {
      throw new ApiException(400, refusal);
    }
    return resolved;
  }

  private static void requireValid(SwarmSpec spec) {
    Optional<SpecFault> fault = SwarmSpecs.invalid(spec);
    if (fault.isPresent()) {
      throw new ApiException(
          500, "error updating cluster settings: " + ErrorResponses.of(fault.get()).words());
    }
  }
}
