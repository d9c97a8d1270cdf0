package io.skep.api.http;

import io.skep.model.Principal;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * The other end of a connection.
 *
 * @param principal the user of a unix socket, else the address
 * @param local whether it came by a socket that only this host's users of Docker can reach; else it
 *     has to prove who it is
 * @param certificate the one that it has proved to own, if any
 * @param container whether it came by the socket of a container, which acts as the principal
 * @param credential the fingerprint of the token or certificate with which that container was
 *     created; empty if there was none
 */
public record ApiPeer(
    Principal principal,
    boolean local,
    @Nullable X509Certificate certificate,
    boolean container,
    String credential) {
  /** A client that acts for itself. */
  public ApiPeer(Principal principal, boolean local, @Nullable X509Certificate certificate) {
    this(principal, local, certificate, false, "");
  }

  /** Returns the client at the socket of a container. */
  public static ApiPeer container(Principal principal, String credential) {
    return new ApiPeer(principal, true, null, true, credential);
  }
}
