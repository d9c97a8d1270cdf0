package io.skep.model.spec.node;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/**
 * The CA that a node trusts: the root as PEM, subject and public key of the issuer as base64 DER.
 */
@DockerJson
public record TlsInfo(
    @Nullable String trustRoot,
    @Nullable String certIssuerSubject,
    @Nullable String certIssuerPublicKey) {}
