package io.skep.ca;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Accepts nodes of this swarm that the predicate allows, using the current credentials at each
 * handshake. Host names are not checked: a node is identified by its certificate, not by its
 * address.
 */
final class LiveTrustManager extends X509ExtendedTrustManager {
  private final Supplier<CredentialState> current;
  private final Predicate<Identity> allowed;

  LiveTrustManager(Supplier<CredentialState> current, Predicate<Identity> allowed) {
    this.current = current;
    this.allowed = allowed;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      current.get().trust().checkClientTrusted(chain, authType);
    } catch (CertificateException e) {
      throw X509Errors.of(e, chain);
    }
    requireAllowed(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      current.get().trust().checkServerTrusted(chain, authType);
    } catch (CertificateException e) {
      throw X509Errors.of(e, chain);
    }
    requireAllowed(chain);
  }

  private void requireAllowed(X509Certificate[] chain) throws CertificateException {
    Identity peer =
        Identity.of(chain[0])
            .orElseThrow(() -> new CertificateException("certificate is not a node's"));
    Identity own = current.get().identity();
    if (!peer.cluster().equals(own.cluster())) {
      throw new CertificateException(
          "certificate of swarm " + peer.cluster() + " (expected: " + own.cluster() + ")");
    }
    if (!allowed.test(peer)) {
      throw new CertificateException("node " + peer.node() + " is not allowed here");
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return current.get().roots();
  }
}
