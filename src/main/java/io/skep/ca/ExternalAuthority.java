package io.skep.ca;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.external.http.WebCalls;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client for an external CA that speaks CFSSL's API over mutual TLS, as SwarmKit uses it. The
 * swarm's root signs the TLS certificates of both sides; only the external CA has the root's key.
 *
 * <p>All methods block, for at most 5 s per URL. Every certificate is checked against its request
 * before it is returned.
 */
public final class ExternalAuthority {
  private static final Logger LOG = LoggerFactory.getLogger(ExternalAuthority.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int HTTP_OK = 200;

  private final Credentials credentials;
  private final List<String> urls;
  private final String roots;

  private ExternalAuthority(Credentials credentials, List<String> urls, String roots) {
    this.credentials = credentials;
    this.urls = List.copyOf(urls);
    this.roots = roots;
  }

  /** Tries the URLs in order. Each server's certificate must chain to {@code roots} (PEM). */
  public static ExternalAuthority of(Credentials credentials, List<String> urls, String roots) {
    return new ExternalAuthority(credentials, urls, roots);
  }

  /**
   * Returns a PEM certificate with its chain, for the request's key and this identity. The external
   * CA chooses the validity.
   *
   * @param intermediates PEM, appended to the certificate; may be empty
   * @param trustedRoots PEM: the roots that nodes trust
   * @throws SignerUnavailable if no URL gives a valid response
   * @throws PkiException if the CA refuses, or certifies something other than was requested
   */
  public String sign(
      String requestPem, Identity identity, String intermediates, String trustedRoots) {
    String chain = requestCertificate(SignRequest.node(requestPem, identity)) + intermediates;
    CertificateCheck.requireMatchesRequest(chain, requestPem, identity, trustedRoots);
    return chain;
  }

  /**
   * Has the external CA cross-sign the next root with the current root's key, and returns the
   * resulting intermediate certificate as PEM. Throws like {@link #sign}.
   */
  public String crossSign(String rootPem, String keyPem) {
    String crossSigned = requestCertificate(CrossSignRequest.of(rootPem, keyPem));
    CertificateCheck.requireCrossSigned(crossSigned, rootPem, roots);
    return crossSigned;
  }

  /** Whether a TLS handshake succeeds with at least one URL; logs the reason for each failure. */
  public boolean isReachable() {
    for (String url : urls) {
      try {
        Handshake.perform(context(), parseUrl(url), TIMEOUT);
        return true;
      } catch (IOException | SignerUnavailable e) {
        LOG.warn("external CA {} is unreachable or invalid: {}", url, e.getMessage());
      }
    }
    return false;
  }

  private String requestCertificate(SignRequest request) {
    SignerUnavailable lastFailure = new SignerUnavailable("no external CA URLs");
    try {
      byte[] body = PlainJson.MAPPER.writeValueAsBytes(request);
      for (String url : urls) {
        try {
          return parseCertificate(post(url, body));
        } catch (SignerUnavailable e) {
          LOG.warn("external CA {} did not sign: {}", url, e.getMessage());
          lastFailure = e;
        }
      }
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("request cannot be encoded as JSON", e);
    }
    throw lastFailure;
  }

  /** Unlike between nodes, checks host names, and allows TLS 1.2 because a CA may lack 1.3. */
  private SSLContext context() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {credentials.keyManager()},
          new TrustManager[] {CredentialState.trustManagerFor(Pem.certificates(roots))},
          new SecureRandom());
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS is not available in this JDK", e);
    }
  }

  private static URI parseUrl(String url) {
    try {
      URI parsed = URI.create(url);
      if ("https".equals(parsed.getScheme()) && parsed.getHost() != null) {
        return parsed;
      }
    } catch (IllegalArgumentException malformed) {
      throw new SignerUnavailable("parse \"" + url + "\": " + malformed.getMessage(), malformed);
    }
    throw new SignerUnavailable("invalid HTTP scheme");
  }

  private byte[] post(String url, byte[] body) {
    HttpRequest request =
        HttpRequest.newBuilder(parseUrl(url))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    try {
      HttpResponse<byte[]> response =
          WebCalls.sendOnce(WebCalls.builder().sslContext(context()), request, TIMEOUT);
      if (response.statusCode() != HTTP_OK) {
        throw new SignerUnavailable(
            "unexpected status code in CSR response: "
                + response.statusCode()
                + " - "
                + new String(response.body(), StandardCharsets.UTF_8));
      }
      return response.body();
    } catch (IOException e) {
      String why = e.getCause() instanceof ConnectException ? "connection refused" : e.getMessage();
      throw new SignerUnavailable(
          "unable to perform certificate signing request: Post \"" + url + "\": " + why, e);
    }
  }

  private static String parseCertificate(byte[] body) {
    JsonNode response;
    try {
      response = PlainJson.MAPPER.readTree(body);
    } catch (IOException e) {
      throw new SignerUnavailable("unable to parse JSON response: " + e.getMessage(), e);
    }
    JsonNode certificate = response.path("result").path("certificate");
    if (response.path("success").asBoolean() && certificate.isTextual()) {
      return Pem.certificates(certificate.textValue()).stream()
          .map(Pem::of)
          .collect(Collectors.joining());
    }
    StringJoiner errors = new StringJoiner(" ", "response errors: [", "]").setEmptyValue("");
    response
        .path("errors")
        .forEach(
            each ->
                errors.add("{" + each.path("code") + " " + each.path("message").asText() + "}"));
    throw new PkiException(
        errors.toString().isEmpty() ? "certificate signing request failed" : errors.toString());
  }
}
