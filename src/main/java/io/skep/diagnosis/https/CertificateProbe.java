package io.skep.diagnosis.https;

import io.skep.external.http.HostTrustManager;
import io.skep.model.display.PlainText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** Fetches a server's certificate for a domain with an aborted TLS handshake. */
public final class CertificateProbe {
  private static final int TIMEOUT_MILLIS = 4_000;
  private static final int SAN_DNS_NAME = 2;
  private static final int MAX_ISSUER_LENGTH = 80;
  private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=((?:\\\\.|[^,])+)");
  private static final Pattern ORGANIZATION = Pattern.compile("(?:^|,)O=((?:\\\\.|[^,])+)");

  private CertificateProbe() {}

  /** Records the server's chain, and rejects it because no data is to be sent. */
  private static final class ChainRecorder implements X509TrustManager {
    private List<X509Certificate> chain = List.of();
    private String keyExchange = "";

    @Override
    public void checkServerTrusted(X509Certificate[] served, String authType)
        throws CertificateException {
      chain = List.of(served);
      keyExchange = authType;
      throw new CertificateException("only the certificate was wanted");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] served, String authType)
        throws CertificateException {
      throw new CertificateException("this is a client");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  /** Blocks for up to a few seconds. The domain is only sent as SNI, not resolved. */
  public static ServedCertificate fetch(InetSocketAddress address, String domain, Instant now) {
    ChainRecorder recorder = new ChainRecorder();
    String noTlsMessage =
        address.getHostString() + ":" + address.getPort() + " does not answer with TLS";
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {recorder}, null);
      try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket()) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(domain)));
        socket.setSSLParameters(parameters);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.connect(address, TIMEOUT_MILLIS);
        socket.startHandshake();
      } catch (IOException _) {
        // Expected: the recorder aborts every handshake that delivers a certificate.
      }
      return recorder.chain.isEmpty()
          ? ServedCertificate.unreachable(noTlsMessage)
          : evaluate(recorder, domain, now);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return ServedCertificate.unreachable("no handshake is possible: " + e.getMessage());
    }
  }

  private static ServedCertificate evaluate(ChainRecorder recorder, String domain, Instant now)
      throws GeneralSecurityException {
    X509Certificate leaf = recorder.chain.getFirst();
    return ServedCertificate.of(
        domain,
        Stream.ofNullable(leaf.getSubjectAlternativeNames())
            .flatMap(Collection::stream)
            .filter(name -> name.getFirst().equals(SAN_DNS_NAME))
            .map(name -> String.valueOf(name.get(1)))
            .toList(),
        issuer(leaf),
        leaf.getNotBefore().toInstant(),
        leaf.getNotAfter().toInstant(),
        isTrusted(recorder),
        now);
  }

  private static String issuer(X509Certificate leaf) {
    String distinguishedName = leaf.getIssuerX500Principal().getName();
    String name =
        Stream.of(ORGANIZATION, COMMON_NAME)
            .flatMap(part -> part.matcher(distinguishedName).results())
            .map(found -> found.group(1).replace("\\", ""))
            .findFirst()
            .orElse(distinguishedName);
    return PlainText.shortened(PlainText.line(name), MAX_ISSUER_LENGTH);
  }

  private static boolean isTrusted(ChainRecorder recorder) {
    try {
      HostTrustManager.shared()
          .checkServerTrusted(recorder.chain.toArray(X509Certificate[]::new), recorder.keyExchange);
      return true;
    } catch (CertificateException untrusted) {
      return false;
    }
  }
}
