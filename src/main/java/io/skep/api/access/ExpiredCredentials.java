package io.skep.api.access;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiPeer;
import io.skep.api.http.message.Headers;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.LoggedEvents;
import io.skep.entity.access.AccessEvent.ClientCaReplaced;
import io.skep.entity.access.AccessEvent.CredentialIssued;
import io.skep.entity.access.AccessEvent.CredentialRevoked;
import io.skep.entity.access.Policy;
import io.skep.model.EntityKind;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Explains that a token or certificate has expired or was revoked. The current access policy does
 * not keep such credentials, so this class reads the policy's events, each once. Thread-safe; may
 * read from disk.
 */
final class ExpiredCredentials {
  private final Map<String, CredentialIssued> issued = new HashMap<>();
  private final Map<String, Instant> revoked = new HashMap<>();
  private @Nullable ActiveSwarm lastSwarm;
  private long lastSequenceNr;

  /** Returns why the client's credential is invalid; empty if it is valid or was never issued. */
  Optional<String> explain(ActiveSwarm swarm, ApiPeer peer, Headers headers, Instant now) {
    return Optional.of(Identities.fingerprint(peer, headers))
        .filter(fingerprint -> !fingerprint.isEmpty())
        .flatMap(fingerprint -> explain(swarm, fingerprint, now));
  }

  private synchronized Optional<String> explain(
      ActiveSwarm swarm, String fingerprint, Instant now) {
    catchUp(swarm);
    CredentialIssued credential = issued.get(fingerprint);
    if (credential == null) {
      return Optional.empty();
    }
    String description =
        "the %s %s of %s ".formatted(credential.type(), credential.id(), credential.subject());
    Instant revokedAt = revoked.get(credential.id());
    if (revokedAt != null) {
      return Optional.of(
          description + "was revoked at " + revokedAt.truncatedTo(ChronoUnit.SECONDS));
    }
    return now.isBefore(credential.expiresAt())
        ? Optional.empty()
        : Optional.of(
            description
                + "has expired at "
                + credential.expiresAt().truncatedTo(ChronoUnit.SECONDS));
  }

  private void catchUp(ActiveSwarm swarm) {
    if (!swarm.equals(lastSwarm)) {
      lastSwarm = swarm;
      lastSequenceNr = 0;
      issued.clear();
      revoked.clear();
    }
    EntityEvents events = swarm.history().eventsOf(EntityKind.ACCESS.persistenceId(Policy.ID));
    long last = events.lastSequenceNr();
    if (last > lastSequenceNr) {
      events.between(lastSequenceNr + 1, last).map(LoggedEvents::of).forEach(this::apply);
      lastSequenceNr = last;
    }
  }

  private void apply(LoggedEvent logged) {
    Instant time = logged.recorded().meta().time();
    switch (logged.recorded().event()) {
      case CredentialIssued it -> issued.put(it.fingerprint(), it);
      case CredentialRevoked it -> revoked.put(it.id(), time);
      case ClientCaReplaced _ ->
          issued.values().stream()
              .filter(each -> each.type().equals("certificate") && time.isBefore(each.expiresAt()))
              .forEach(each -> revoked.putIfAbsent(each.id(), time));
      default -> {}
    }
  }
}
