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

/** Validates requests to create or join a swarm, with Docker Engine's order and messages. */
public final class InitChecks {
  private static final String BAD_LISTEN_ADDRESS =
      "listen address must be an IP address or network interface (with optional port number)";
  private static final String BAD_ADVERTISE_ADDRESS =
      "advertise address must be a non-zero IP address or network interface (with optional port"
          + " number)";
  private static final String BAD_REMOTE_ADDRESS =
      "invalid remote address: %s (expected: host[:port])";
  private static final String BAD_DATA_PATH_ADDRESS =
      "data path address must be a non-zero IP address or network interface";
  private static final Set<String> AVAILABILITIES = ApiString.all(Availability.values());

  private InitChecks() {}

  static SwarmInit check(InitRequest request, Instant now) {
    ErrorResponses.throwIfRejected(SwarmSpecs.validateSyntax(request.spec()));
    String listenText = request.listenAddr() == null ? "" : request.listenAddr();
    if (listenText.isEmpty()) {
      throw new ApiException(400, "invalid ListenAddr \"\": invalid empty address");
    }
    AddressOption listen =
        AddressOption.parse(listenText, AddressOption.DEFAULT_PORT, BAD_LISTEN_ADDRESS)
            .resolve(BAD_LISTEN_ADDRESS);
    AddressOption advertise = advertise(request.advertiseAddr(), listen);
    AddressOption dataPath = parseNonWildcard(request.dataPathAddr(), 0, BAD_DATA_PATH_ADDRESS);
    ErrorResponses.throwIfRejected(
        OverlaySettings.validate(
            request.dataPathPort(), request.defaultAddrPool(), request.subnetSize()));
    OverlaySettings overlays =
        OverlaySettings.of(request.dataPathPort(), request.defaultAddrPool(), request.subnetSize());
    String availability = availability(request.availability());
    SwarmSpec spec = SwarmSpecs.initial(request.spec());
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
        request.autoLockManagers() || spec.locksManagers(),
        overlays.pools(),
        overlays.subnetSize(),
        interfaces(listen, advertise, dataPath),
        presetIdentity(request, now));
  }

  /** Returns the ID, root CA and join tokens that a migration has created in advance, if any. */
  private static @Nullable SwarmIdentity presetIdentity(InitRequest request, Instant now) {
    SwarmIdentity identity = request.skepIdentity();
    Optional<String> fault =
        Optional.ofNullable(identity)
            .flatMap(
                given ->
                    request.forceNewCluster()
                        ? Optional.of("is set (expected: none with ForceNewCluster)")
                        : given.validationError(now));
    if (fault.isPresent()) {
      throw new ApiException(400, "SkepIdentity: " + fault.get());
    }
    return identity;
  }

  static SwarmJoin check(JoinRequest request) {
    String listenText = request.listenAddr() == null ? "" : request.listenAddr();
    if (listenText.isEmpty()) {
      throw new ApiException(400, "invalid ListenAddr \"\": invalid empty address");
    }
    AddressOption listen =
        AddressOption.parse(listenText, AddressOption.DEFAULT_PORT, BAD_LISTEN_ADDRESS)
            .resolve(BAD_LISTEN_ADDRESS);
    List<String> remote = request.remoteAddrs();
    if (remote == null || remote.isEmpty()) {
      throw new ApiException(400, "at least 1 RemoteAddr is required to join");
    }
    // A discovery:// URL names a source of manager addresses, and is resolved later.
    List<String> managers =
        remote.stream()
            .map(each -> each.startsWith(Discovery.SCHEME) ? each : managerAddress(each))
            .toList();
    AddressOption advertise = advertise(request.advertiseAddr(), listen);
    AddressOption dataPath = parseNonWildcard(request.dataPathAddr(), 0, BAD_DATA_PATH_ADDRESS);
    return new SwarmJoin(
        listen.host(),
        listen.port(),
        advertise == null ? null : advertise.host(),
        advertise == null ? listen.port() : advertise.port(),
        managers,
        request.joinToken() == null ? "" : request.joinToken(),
        availability(request.availability()),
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

  private static String managerAddress(String address) {
    AddressOption given =
        AddressOption.parse(
            address, AddressOption.DEFAULT_PORT, BAD_REMOTE_ADDRESS.formatted(address));
    if (given.host().isEmpty()) {
      throw new ApiException(400, BAD_REMOTE_ADDRESS.formatted(address));
    }
    return (given.host().contains(":") ? "[" + given.host() + "]" : given.host())
        + ":"
        + given.port();
  }

  private static String availability(@Nullable String requested) {
    String availability = requested == null ? "" : requested;
    if (!availability.isEmpty() && !AVAILABILITIES.contains(availability)) {
      throw new ApiException(500, "invalid Availability: \"" + availability + "\"");
    }
    return availability.isEmpty() ? Availability.ACTIVE.toString() : availability;
  }

  private static @Nullable AddressOption advertise(@Nullable String text, AddressOption listen) {
    AddressOption given = parseNonWildcard(text, listen.port(), BAD_ADVERTISE_ADDRESS);
    return given == null && !listen.isWildcard() ? listen : given;
  }

  private static @Nullable AddressOption parseNonWildcard(
      @Nullable String text, int port, String errorMessage) {
    if (text == null || text.isEmpty()) {
      return null;
    }
    AddressOption resolved = AddressOption.parse(text, port, errorMessage).resolve(errorMessage);
    if (resolved.isWildcard()) {
      throw new ApiException(400, errorMessage);
    }
    return resolved;
  }

  private static void requireValid(SwarmSpec spec) {
    Optional<SpecFault> fault = SwarmSpecs.validate(spec);
    if (fault.isPresent()) {
      throw new ApiException(
          500, "error updating cluster settings: " + ErrorResponses.of(fault.get()).message());
    }
  }
}
