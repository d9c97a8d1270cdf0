package io.skep.ca.rotation;

import io.skep.ca.ExternalAuthorities;
import io.skep.ca.ExternalAuthority;
import io.skep.ca.JoinToken;
import io.skep.ca.PkiException;
import io.skep.ca.RootCa;
import io.skep.ca.SignerUnavailable;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.RootChange;
import io.skep.entity.cluster.RootRotation;
import io.skep.model.Sealed;
import io.skep.model.spec.node.TlsInfo;
import io.skep.model.spec.swarm.CaConfig;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works out which change of the root certificate a swarm update requests, by SwarmKit's rules. A
 * root without a private key requires a reachable external CA, both to use it and to rotate from or
 * to it.
 */
public final class RootRotationRequest {
  private static final Logger LOG = LoggerFactory.getLogger(RootRotationRequest.class);
  private static final CaConfig NOTHING = new CaConfig(0, null, null, null, 0);

  private final CaConfig asked;
  private final Cluster cluster;
  private final String root;
  private final Means means;

  /** The cipher functions, external CAs and randomness needed to create and check roots. */
  public record Means(
      Function<String, Sealed> seal,
      Function<Sealed, String> open,
      ExternalAuthorities external,
      SecureRandom random) {}

  private RootRotationRequest(CaConfig asked, Cluster cluster, Means means) {
    this.asked = asked;
    this.cluster = cluster;
    this.root = Objects.requireNonNull(cluster.tlsInfo().trustRoot(), "a swarm has a root");
    this.means = means;
  }

  /**
   * Returns the requested change; empty if there is none. Blocks while checking external CAs.
   *
   * @throws PkiException if the request is refused
   * @throws SignerUnavailable if the external CA does not sign the next root
   */
  static Optional<RootChange> wanted(
      @Nullable CaConfig asked, Cluster cluster, Means means, Instant now) {
    return Optional.ofNullable(
        new RootRotationRequest(asked == null ? NOTHING : asked, cluster, means).change(now));
  }

  private @Nullable RootChange change(Instant now) {
    String certificate = blankAsNull(asked.signingCaCert());
    String key = blankAsNull(asked.signingCaKey());
    if (cluster.caKey() == null) {
      if (certificate != null && key != null && RootCa.isSame(certificate, root)) {
        return new RootChange.Keep(means.seal().apply(RootCa.of(certificate, key, now).key()));
      }
      requireSigner(root, "current");
    }
    return certificate == null ? unnamed(now) : named(certificate, key, now);
  }

  private static @Nullable String blankAsNull(@Nullable String text) {
    return text == null || text.isBlank() ? null : text;
  }

  /** Handles a request without a certificate: creates a new root if a rotation is forced. */
  private @Nullable RootChange unnamed(Instant now) {
    CaConfig last = cluster.spec().caConfig();
    if (asked.forceRotate() > (last == null ? 0 : last.forceRotate())) {
      RootCa made = RootCa.create(now, means.random());
      return goOver(made.tlsInfo(), made.certificate(), made.key());
    }
    RootRotation under = cluster.rotation();
    if (under != null && under.caKey() == null) {
      requireSigner(String.valueOf(under.tlsInfo().trustRoot()), "next");
    }
    return null;
  }

  private RootChange named(String certificate, @Nullable String key, Instant now) {
    TlsInfo info = RootCa.checked(certificate, now);
    String pem = String.valueOf(info.trustRoot());
    String usable = key == null ? null : RootCa.of(certificate, key, now).key();
    if (usable == null) {
      requireSigner(pem, "desired");
    }
    Sealed sealed = usable == null ? null : means.seal().apply(usable);
    if (RootCa.isSame(pem, root)) {
      return new RootChange.Keep(sealed);
    }
    if (info.certIssuerPublicKey() != null
        && info.certIssuerPublicKey().equals(cluster.tlsInfo().certIssuerPublicKey())) {
      throw new PkiException("Cannot update to a cert with an identical key");
    }
    RootRotation under = cluster.rotation();
    if (under != null && RootCa.isSame(pem, String.valueOf(under.tlsInfo().trustRoot()))) {
      return new RootChange.GoOver(under.with(sealed));
    }
    return goOver(info, pem, usable);
  }

  private void requireSigner(String wanted, String which) {
    List<String> urls = ExternalAuthorities.urls(asked, wanted, root);
    if (urls.isEmpty() || !means.external().at(urls, wanted).isReachable()) {
      throw new PkiException(
          "there must be at least one valid, reachable external CA corresponding to the "
              + which
              + " CA certificate");
    }
  }

  /** Returns the change that rotates to a new root, with new join tokens. */
  private RootChange goOver(TlsInfo info, String certificate, @Nullable String key) {
    return new RootChange.GoOver(
        new RootRotation(
            info,
            key == null ? null : means.seal().apply(key),
            crossSigned(certificate, key),
            means.seal().apply(JoinToken.create(certificate, means.random())),
            means.seal().apply(JoinToken.create(certificate, means.random()))));
  }

  private String crossSigned(String certificate, @Nullable String key) {
    Sealed old = cluster.caKey();
    if (old != null) {
      return RootCa.crossSigned(certificate, root, means.open().apply(old), means.random());
    }
    if (key == null) {
      throw new PkiException(
          "rotating from one external CA to a different external CA is not supported");
    }
    ExternalAuthority signer =
        means.external().at(ExternalAuthorities.urls(asked, root, root), root);
    try {
      return signer.crossSign(certificate, key);
    } catch (SignerUnavailable | PkiException e) {
      LOG.warn("the external CA refused to sign the new root: {}", e.getMessage());
      throw new SignerUnavailable(
          "unable to generate a cross-signed certificate for root rotation: " + e.getMessage(), e);
    }
  }
}
