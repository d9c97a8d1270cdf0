package io.skep.model.spec.node;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** The CA that a node trusts: its root as PEM; the issuer's subject and key as base64 DER. */
@DockerJson
public record TlsInfo(
    @Nullable String trustRoot,
    @Nullable String certIssuerSubject,
    @Nullable String certIssuerPublicKey) {}
