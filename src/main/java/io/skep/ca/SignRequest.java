package io.skep.ca;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The body of a request to CFSSL's {@code sign} endpoint. The hosts are the subject alternative
 * names, and the request is PKCS #10 in PEM. The extensions add to those of the profile; CFSSL
 * ignores those in the PKCS #10 request.
 */
record SignRequest(
    @JsonProperty("hosts") List<String> hosts,
    @JsonProperty("certificate_request") String request,
    @JsonProperty("subject") Subject subject,
    @JsonProperty("profile") String profile,
    @JsonProperty("extensions") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<Extension> extensions) {

  /** The subject of the certificate; overrides the one in the PKCS #10 request. */
  record Subject(@JsonProperty("CN") String commonName, @JsonProperty("names") List<Name> names) {}

  /** The other parts of a subject; empty ones are left out. */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  record Name(
      @JsonProperty("O") String organization, @JsonProperty("OU") String organizationalUnit) {}

  /** An X.509 extension, with its OID in dotted form and its value as DER in hex. */
  record Extension(
      @JsonProperty("id") String id,
      @JsonProperty("critical") boolean critical,
      @JsonProperty("value") String value) {}

  /** Requests a node's certificate. The subject comes from the verified identity, not the CSR. */
  static SignRequest node(String requestPem, Identity identity) {
    String unit = identity.role().organizationalUnit();
    String node = identity.node().value();
    return new SignRequest(
        identity.isManager() ? List.of(unit, node, "swarm-ca") : List.of(unit, node),
        requestPem,
        new Subject(node, List.of(new Name(identity.cluster().value(), unit))),
        "",
        List.of());
  }
}
