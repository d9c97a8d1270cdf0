package io.skep.api.access;

import io.skep.access.Rights;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiPeer;
import io.skep.api.http.message.Headers;
import io.skep.entity.access.Policy;
import io.skep.external.files.AtomicFile;
import io.skep.model.EntityKind;
import io.skep.model.Principal;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates API clients and looks up their rights. Access control is on once the policy, which
 * is part of the view (the swarm's state), has a CA. Thread-safe.
 */
public final class Identities {
  private static final Logger LOG = LoggerFactory.getLogger(Identities.class);
  private static final String BEARER = "Bearer ";
  private static final String ADMIN = "admin";

  /** Root and the daemon's user are always admins, because they can read the keys on disk. */
  private static final List<String> HOST_ADMINS =
      List.of("unix:root", "unix:" + System.getProperty("user.name"));

  private final SwarmLifecycle lifecycle;
  private final Sessions sessions; // sign-ins to the dashboard

  /** Exists if access control is on. Read while a locked or starting manager lacks the policy. */
  private final Path enabledMarker;

  private final Map<Principal, String> taskRoles = new ConcurrentHashMap<>();

  public Identities(SwarmLifecycle lifecycle, Sessions sessions, Path enabledMarker) {
    this.lifecycle = lifecycle;
    this.sessions = sessions;
    this.enabledMarker = enabledMarker;
  }

  /** Creates the marker file as soon as the view shows that access control is on. */
  public void watchPolicy(LiveView live) {
    writeMarker(
        live.addListener(
            ViewListener.of(Set.of(EntityKind.ACCESS), (view, events) -> writeMarker(view))));
  }

  private void writeMarker(SwarmView view) {
    try {
      if (view.policy().ca() != null && Files.notExists(enabledMarker)) {
        AtomicFile.replace(enabledMarker, new byte[0], AtomicFile.PRIVATE);
      }
    } catch (IOException e) {
      LOG.error(
          "could not write {}: during the next start, all users of the socket are admins",
          enabledMarker,
          e);
    }
  }

  /** Grants a role to a task that uses the API, even with access control off; null means admin. */
  public void grantTaskRole(Principal task, @Nullable String role) {
    taskRoles.put(task, role == null ? ADMIN : role);
  }

  public void revokeTaskRole(Principal task) {
    taskRoles.remove(task);
  }

  Policy policy() {
    return lifecycle
        .activeSwarm()
        .map(swarm -> swarm.view().current().policy())
        .orElse(Policy.NONE);
  }

  static boolean isHostAdmin(Principal client) {
    return HOST_ADMINS.contains(client.subject());
  }

  /**
   * Whether the client is an admin regardless of the policy. While access control is off, all
   * clients of the unix socket (kind "user") and of the plain TCP port (kind "tcp") are.
   */
  boolean isTrusted(Principal client) {
    return isHostAdmin(client)
        || ADMIN.equals(taskRoles.get(client))
        || (Set.of("user", "tcp").contains(client.kind())
            && policy().ca() == null
            && Files.notExists(enabledMarker));
  }

  public Rights rights(Principal client) {
    if (client.isTask()) {
      return policy().rightsOfRole(taskRoles.getOrDefault(client, ""));
    }
    return isTrusted(client)
        ? Rights.ALL
        : policy()
            .rights(
                Stream.concat(
                        Stream.of(client.subject()),
                        sessions.groups(client).stream().map(group -> "group:" + group))
                    .toList());
  }

  /** Returns the client's identity from its token, else its certificate; empty if not valid. */
  Optional<Principal> authenticate(ApiPeer peer, Headers headers) {
    Optional<String> token = tokenFingerprint(headers);
    if (token.isPresent()) {
      return sessions.find(token.get()).or(() -> findCredentialOwner("token", token.get()));
    }
    X509Certificate certificate = peer.certificate();
    if (certificate != null) {
      // Reject cross-origin requests, because a browser sends its certificate for any page.
      boolean isCrossOrigin =
          headers
              .values("Origin")
              .anyMatch(origin -> !origin.equals("https://" + headers.value("Host").orElse("")));
      return isCrossOrigin
          ? Optional.empty()
          : findCredentialOwner("certificate", Tokens.fingerprint(certificate));
    }
    // A container on its own API socket acts with the credential of the client that created it.
    if (!peer.credential().isEmpty()) {
      return sessions
          .find(peer.credential())
          .or(() -> findCredentialOwner(peer.principal().kind(), peer.credential()))
          .filter(peer.principal()::equals);
    }
    return Optional.of(peer.principal())
        .filter(
            client ->
                peer.local()
                    && (client.kind().equals("user") || client.isTask() || isTrusted(client)));
  }

  /** Returns the fingerprint of the credential that {@link #authenticate} uses; "" for none. */
  static String fingerprint(ApiPeer peer, Headers headers) {
    return tokenFingerprint(headers)
        .or(() -> Optional.ofNullable(peer.certificate()).map(Tokens::fingerprint))
        .orElse(peer.credential());
  }

  static boolean hasToken(Headers headers) {
    return tokenFingerprint(headers).isPresent();
  }

  private static Optional<String> tokenFingerprint(Headers headers) {
    return headers
        .value("Authorization")
        .filter(value -> value.startsWith(BEARER + Tokens.PREFIX))
        .map(value -> Tokens.fingerprint(value.substring(BEARER.length())));
  }

  private Optional<Principal> findCredentialOwner(String type, String fingerprint) {
    return Optional.ofNullable(policy().credentials().get(fingerprint))
        .filter(each -> each.type().equals(type) && Instant.now().isBefore(each.expiresAt()))
        .map(each -> new Principal(type, each.subject()));
  }
}
