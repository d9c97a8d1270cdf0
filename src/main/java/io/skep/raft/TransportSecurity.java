package io.skep.raft;

import java.security.cert.X509Certificate;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS configuration for Raft connections. Swarm managers authenticate each other with
 * certificates.
 *
 * <p>The key manager and the trust manager are consulted for each new connection. If they delegate
 * to the current credentials, certificates can be renewed and the CA can be replaced without a
 * restart. The trust manager must accept only this swarm's managers, because every peer that it
 * accepts can write to the log. Host names are not checked, because nodes are not identified by
 * their addresses.
 */
public record TransportSecurity(
    X509ExtendedKeyManager keyManager, X509ExtendedTrustManager trustManager, Peers peers) {

  /** Authorizes each message on an open connection. */
  public interface Peers {
    /** The member id in a certificate that the trust manager has already accepted. */
    String memberId(X509Certificate certificate);

    /** Whether the member may still send messages. Called for each message, so it must be fast. */
    boolean isAuthorized(String member);
  }
}
