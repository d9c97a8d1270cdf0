package io.skep.membership.admission;

import io.skep.ca.CertificateAuthority;
import io.skep.ca.ExternalCaClients;
import io.skep.ca.Identity;
import io.skep.ca.PkiException;
import io.skep.ca.SecretCipher;
import io.skep.ca.SignerUnavailable;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.RootRotation;
import io.skep.model.Sealed;
import io.skep.transport.ControlException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Signs the certificates of nodes. If external CAs are configured for the current root, they sign,
 * otherwise the root's key does. There is no fallback to the key when an external CA fails.
 */
public final class CertificateIssuer {
  private final SecretCipher secretCipher;
  private final ExternalCaClients externalCas;
  private final InstantSource clock;

  public CertificateIssuer(
      SecretCipher secretCipher, ExternalCaClients externalCas, InstantSource clock) {
    this.secretCipher = secretCipher;
    this.externalCas = externalCas;
    this.clock = clock;
  }

  public JoinTokenGrant checkToken(Cluster cluster, String token, Instant now) {
    return JoinTokenGrant.of(token, cluster, secretCipher, now);
  }

  /** Returns the PEM chain. Fails with {@link ControlException}, 503 if a retry may succeed. */
  public CompletionStage<String> sign(Cluster cluster, String csrPem, Identity identity) {
    List<String> urls =
        ExternalCaClients.urls(
            cluster.spec().caConfig(), signingRoot(cluster), currentRoot(cluster));
    if (urls.isEmpty()) {
      return CompletableFuture.completedFuture(signLocally(cluster, csrPem, identity));
    }
    return CompletableFuture.supplyAsync(
        () -> signExternally(cluster, urls, csrPem, identity),
        task -> Thread.ofVirtual().name("external-ca").start(task));
  }

  /**
   * Signs this manager's own certificate when the leader cannot. Unlike {@link #sign}, falls back
   * to the swarm's CA key, because an external CA may refuse the manager's expired certificate.
   */
  public CompletionStage<String> signOwn(Cluster cluster, String csrPem, Identity identity) {
    return CompletableFuture.completedStage(csrPem)
        .thenCompose(_ -> sign(cluster, csrPem, identity))
        .exceptionallyCompose(
            failure -> {
              RootRotation rotation = cluster.rotation();
              if (rotation != null && rotation.caKey() != null) {
                return CompletableFuture.completedStage(signLocally(cluster, csrPem, identity));
              }
              Sealed key = cluster.caKey(); // encrypted; null if only an external CA has it
              return key == null
                  ? CompletableFuture.failedStage(failure)
                  : CompletableFuture.completedStage(
                      CertificateAuthority.of(currentRoot(cluster), secretCipher.decrypt(key))
                          .sign(
                              csrPem,
                              identity,
                              cluster.spec().certificateValidity(),
                              clock.instant()));
            });
  }

  private static String currentRoot(Cluster cluster) {
    return String.valueOf(cluster.tlsInfo().trustRoot());
  }

  /** During a root rotation, the new root signs; it is cross-signed by the old one. */
  private static String signingRoot(Cluster cluster) {
    RootRotation rotation = cluster.rotation();
    return rotation == null ? currentRoot(cluster) : String.valueOf(rotation.tlsInfo().trustRoot());
  }

  private static String intermediates(Cluster cluster) {
    RootRotation rotation = cluster.rotation();
    return rotation == null ? "" : rotation.crossSigned();
  }

  private String signExternally(
      Cluster cluster, List<String> urls, String csrPem, Identity identity) {
    String roots =
        cluster.rotation() == null
            ? currentRoot(cluster)
            : currentRoot(cluster) + signingRoot(cluster);
    try {
      return externalCas
          .clientFor(urls, roots)
          .sign(csrPem, identity, intermediates(cluster), currentRoot(cluster));
    } catch (SignerUnavailable e) {
      throw new ControlException(
          503, "rpc error: code = Unavailable desc = external CA: " + e.getMessage());
    } catch (PkiException e) {
      throw new ControlException(
          500, "rpc error: code = Unknown desc = external CA: " + e.getMessage());
    }
  }

  private String signLocally(Cluster cluster, String csrPem, Identity identity) {
    RootRotation rotation = cluster.rotation();
    Sealed key = rotation == null ? cluster.caKey() : rotation.caKey();
    if (key == null) {
      throw new ControlException(
          503, "rpc error: code = Unavailable desc = no external CA URLs and no root key");
    }
    try {
      return CertificateAuthority.of(
              signingRoot(cluster), secretCipher.decrypt(key), intermediates(cluster))
          .sign(csrPem, identity, cluster.spec().certificateValidity(), clock.instant());
    } catch (PkiException e) {
      throw new ControlException(400, String.valueOf(e.getMessage()));
    }
  }
}
