package io.skep.ca.rotation;

import io.skep.ca.ExternalAuthority;
import io.skep.ca.ExternalCaClients;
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
  private static final CaConfig EMPTY_CONFIG = new CaConfig(0, null, null, null, 0);

  private final CaConfig requested;
  private final Cluster cluster;
  private final String root; // the current root certificate, as PEM
  private final Context context;

  /** What creating and checking roots needs. {@code Sealed} is an encrypted secret. */
  public record Context(
      Function<String, Sealed> encrypt,
      Function<Sealed, String> decrypt,
      ExternalCaClients external,
      SecureRandom random) {}

  private RootRotationRequest(CaConfig requested, Cluster cluster, Context context) {
    this.requested = requested;
    this.cluster = cluster;
    this.root = Objects.requireNonNull(cluster.tlsInfo().trustRoot(), "a swarm has a root");
    this.context = context;
  }

  /**
   * Returns the requested change; empty if there is none. Blocks while checking external CAs.
   *
   * @throws PkiException if the request is refused
   * @throws SignerUnavailable if the external CA does not sign the next root
   */
  static Optional<RootChange> requestedChange(
      @Nullable CaConfig requested, Cluster cluster, Context context, Instant now) {
    return Optional.ofNullable(
        new RootRotationRequest(requested == null ? EMPTY_CONFIG : requested, cluster, context)
            .change(now));
  }

  private @Nullable RootChange change(Instant now) {
    String certificate = blankAsNull(requested.signingCaCert());
    String key = blankAsNull(requested.signingCaKey());
    if (cluster.caKey() == null) { // Only an external CA has the current root's key.
      if (certificate != null && key != null && RootCa.isSame(certificate, root)) {
        return new RootChange.Keep(context.encrypt().apply(RootCa.of(certificate, key, now).key()));
      }
      requireExternalCa(root, "current");
    }
    return certificate == null ? withoutCertificate(now) : withCertificate(certificate, key, now);
  }

  private static @Nullable String blankAsNull(@Nullable String text) {
    return text == null || text.isBlank() ? null : text;
  }

  /** Handles a request without a certificate: creates a new root if a rotation is forced. */
  private @Nullable RootChange withoutCertificate(Instant now) {
    CaConfig previous = cluster.spec().caConfig();
    if (requested.forceRotate() > (previous == null ? 0 : previous.forceRotate())) {
      RootCa created = RootCa.create(now, context.random());
      return rotateTo(created.tlsInfo(), created.certificate(), created.key());
    }
    RootRotation ongoing = cluster.rotation();
    if (ongoing != null && ongoing.caKey() == null) {
      requireExternalCa(String.valueOf(ongoing.tlsInfo().trustRoot()), "next");
    }
    return null;
  }

  private RootChange withCertificate(String certificate, @Nullable String key, Instant now) {
    TlsInfo info = RootCa.validate(certificate, now);
    String pem = String.valueOf(info.trustRoot());
    String validKey = key == null ? null : RootCa.of(certificate, key, now).key();
    if (validKey == null) {
      requireExternalCa(pem, "desired");
    }
    Sealed sealed = validKey == null ? null : context.encrypt().apply(validKey);
    if (RootCa.isSame(pem, root)) {
      return new RootChange.Keep(sealed);
    }
    if (info.certIssuerPublicKey() != null
        && info.certIssuerPublicKey().equals(cluster.tlsInfo().certIssuerPublicKey())) {
      throw new PkiException("Cannot update to a cert with an identical key");
    }
    RootRotation ongoing = cluster.rotation();
    if (ongoing != null && RootCa.isSame(pem, String.valueOf(ongoing.tlsInfo().trustRoot()))) {
      return new RootChange.Rotate(ongoing.withCaKey(sealed));
    }
    return rotateTo(info, pem, validKey);
  }

  private void requireExternalCa(String rootPem, String which) {
    List<String> urls = ExternalCaClients.urls(requested, rootPem, root);
    if (urls.isEmpty() || !context.external().clientFor(urls, rootPem).isReachable()) {
      throw new PkiException(
          "there must be at least one valid, reachable external CA corresponding to the "
              + which
              + " CA certificate");
    }
  }

  /** Returns the change that rotates to a new root, with new worker and manager join tokens. */
  private RootChange rotateTo(TlsInfo info, String certificate, @Nullable String key) {
    return new RootChange.Rotate(
        new RootRotation(
            info,
            key == null ? null : context.encrypt().apply(key),
            crossSigned(certificate, key),
            context.encrypt().apply(JoinToken.create(certificate, context.random())),
            context.encrypt().apply(JoinToken.create(certificate, context.random()))));
  }

  private String crossSigned(String certificate, @Nullable String key) {
    Sealed currentKey = cluster.caKey();
    if (currentKey != null) {
      return RootCa.crossSign(
          certificate, root, context.decrypt().apply(currentKey), context.random());
    }
    if (key == null) {
      throw new PkiException(
          "rotating from one external CA to a different external CA is not supported");
    }
    ExternalAuthority signer =
        context.external().clientFor(ExternalCaClients.urls(requested, root, root), root);
    try {
      return signer.crossSign(certificate, key);
    } catch (SignerUnavailable | PkiException e) {
      LOG.warn("the external CA refused to sign the new root: {}", e.getMessage());
      throw new SignerUnavailable(
          "unable to generate a cross-signed certificate for root rotation: " + e.getMessage(), e);
    }
  }
}
