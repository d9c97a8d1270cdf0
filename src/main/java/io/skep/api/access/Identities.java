package io.skep.api.access;

import io.skep.access.Rights;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiPeer;
import io.skep.api.http.message.Headers;
import io.skep.entity.access.Policy;
import io.skep.files.AtomicFile;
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

/** Who clients are, and which rights they have. Thread-safe. */
public final class Identities {
  private static final Logger LOG = LoggerFactory.getLogger(Identities.class);
  private static final String BEARER = "Bearer ";
  private static final String ADMIN = "admin";

  /** They can read the swarm's keys from the disk, so no policy could limit them. */
  private static final List<String> OWNERS =
      List.of("unix:root", "unix:" + System.getProperty("user.name"));

  private final SwarmLifecycle lifecycle;
  private final Sessions sessions;
  private final Path marker;
  private final Map<Principal, String> taskRoles = new ConcurrentHashMap<>();

  /**
   * Creates it for a daemon.
   *
   * @param marker a file that says that the policy is enforced, for the time in which the manager
   *     is locked or still reads its log
   */
  public Identities(SwarmLifecycle lifecycle, Sessions sessions, Path marker) {
    this.lifecycle = lifecycle;
    this.sessions = sessions;
    this.marker = marker;
  }

  /** Writes the marker as soon as this view has a policy. */
  public void follow(LiveView live) {
    mark(live.listen(ViewListener.of(Set.of(EntityKind.ACCESS), (view, events) -> mark(view))));
  }

  private void mark(SwarmView view) {
    try {
      if (view.policy().ca() != null && Files.notExists(marker)) {
        AtomicFile.replace(marker, new byte[0], AtomicFile.PRIVATE);
      }
    } catch (IOException e) {
      LOG.error(
          "could not write {}: during the next start, all users of the socket are admins",
          marker,
          e);
    }
  }

  /**
   * Gives a task of this node its rights, whether the policy is enforced or not.
   *
   * @param role null for all rights, as the engine's socket would give
   */
  public void admit(Principal task, @Nullable String role) {
    taskRoles.put(task, role == null ? ADMIN : role);
  }

  /** Takes all rights from a task. */
  public void dismiss(Principal task) {
    taskRoles.remove(task);
  }

  Policy policy() {
    return lifecycle.manager().map(swarm -> swarm.view().current().policy()).orElse(Policy.NONE);
  }

  static boolean isOwner(Principal client) {
    return OWNERS.contains(client.subject());
  }

  /**
   * Whether the client is an admin without the policy. Until that is enforced, all local ones are.
   */
  boolean isTrusted(Principal client) {
    return isOwner(client)
        || ADMIN.equals(taskRoles.get(client))
        || (Set.of("user", "tcp").contains(client.kind())
            && policy().ca() == null
            && Files.notExists(marker));
  }

  /** Returns the rights that an authenticated client has now. */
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

  /**
   * Returns who the client is; empty if it has no valid proof. A token counts before a certificate.
   */
  Optional<Principal> authenticate(ApiPeer peer, Headers headers) {
    Optional<String> token = token(headers);
    if (token.isPresent()) {
      return sessions.find(token.get()).or(() -> holder("token", token.get()));
    }
    X509Certificate certificate = peer.certificate();
    if (certificate != null) {
      // A browser shows its certificate for the requests of any page.
      boolean foreign =
          headers
              .values("Origin")
              .anyMatch(origin -> !origin.equals("https://" + headers.value("Host").orElse("")));
      return foreign ? Optional.empty() : holder("certificate", Tokens.fingerprint(certificate));
    }
    if (!peer.credential().isEmpty()) {
      return sessions
          .find(peer.credential())
          .or(() -> holder(peer.principal().kind(), peer.credential()))
          .filter(peer.principal()::equals);
    }
    return Optional.of(peer.principal())
        .filter(
            client ->
                peer.local()
                    && (client.kind().equals("user") || client.isTask() || isTrusted(client)));
  }

  /** Returns the fingerprint of the proof that {@link #authenticate} goes by; empty for none. */
  static String credential(ApiPeer peer, Headers headers) {
    return token(headers)
        .or(() -> Optional.ofNullable(peer.certificate()).map(Tokens::fingerprint))
        .orElse(peer.credential());
  }

  static boolean hasToken(Headers headers) {
    return token(headers).isPresent();
  }

  private static Optional<String> token(Headers headers) {
    return headers
        .value("Authorization")
        .filter(value -> value.startsWith(BEARER + Tokens.PREFIX))
        .map(value -> Tokens.fingerprint(value.substring(BEARER.length())));
  }

  private Optional<Principal> holder(String type, String fingerprint) {
    return Optional.ofNullable(policy().credentials().get(fingerprint))
        .filter(each -> each.type().equals(type) && Instant.now().isBefore(each.expiresAt()))
        .map(each -> new Principal(type, each.subject()));
  }
}
