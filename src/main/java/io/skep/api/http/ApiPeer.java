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
 */
public record ApiPeer(Principal principal, boolean local, @Nullable X509Certificate certificate) {}
