package io.skep.entity.cluster;

import io.skep.model.Sealed;
import io.skep.model.spec.node.TlsInfo;
import org.jspecify.annotations.Nullable;

/**
 * The next root CA of a swarm during a rotation. New certificates are signed with its key from the
 * start; nodes trust the old root until all of them have such a certificate.
 *
 * @param tlsInfo the next root, with its subject and key as issuer
 * @param caKey the encrypted key of the next root; null if only an external CA has it
 * @param crossSigned the next root signed by the old one, as PEM, for nodes that trust only the old
 *     one
 * @param workerToken the join token after the rotation, which contains the next root's digest
 * @param managerToken the same for managers
 */
public record RootRotation(
    TlsInfo tlsInfo,
    @Nullable Sealed caKey,
    String crossSigned,
    Sealed workerToken,
    Sealed managerToken) {
  public RootRotation withCaKey(@Nullable Sealed key) {
    return new RootRotation(tlsInfo, key, crossSigned, workerToken, managerToken);
  }
}
