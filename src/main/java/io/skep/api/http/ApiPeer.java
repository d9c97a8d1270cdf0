package io.skep.api.http;

import io.skep.model.Principal;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * The client at the other end of an API connection.
 *
 * @param principal the user of a unix socket, otherwise the client's address
 * @param local whether the client connected through a socket that only this host's Docker users can
 *     reach; other clients must authenticate
 * @param certificate the client's TLS certificate, if any
 * @param container whether the client is a container that connected through its own API socket and
 *     acts as the principal
 * @param credential the fingerprint of the token or certificate with which that container was
 *     created; empty if there was none
 */
public record ApiPeer(
    Principal principal,
    boolean local,
    @Nullable X509Certificate certificate,
    boolean container,
    String credential) {
  public ApiPeer(Principal principal, boolean local, @Nullable X509Certificate certificate) {
    this(principal, local, certificate, false, "");
  }

  public static ApiPeer container(Principal principal, String credential) {
    return new ApiPeer(principal, true, null, true, credential);
  }
}
