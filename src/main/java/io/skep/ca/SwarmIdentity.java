package io.skep.ca;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ID, root CA (in PEM) and join tokens of a swarm; the key and tokens are secret. A migration
 * from Docker Swarm creates them before the swarm exists, so that hosts can get tokens in advance.
 */
@DockerJson
public record SwarmIdentity(
    @JsonProperty("ID") String id,
    String rootCertificate,
    String rootKey,
    String workerToken,
    String managerToken) {

  public static SwarmIdentity create(String id, Instant now, SecureRandom random) {
    RootCa ca = RootCa.create(now, random);
    return new SwarmIdentity(
        id,
        ca.certificate(),
        ca.key(),
        JoinToken.create(ca.certificate(), random),
        JoinToken.create(ca.certificate(), random));
  }

  /** Returns the root CA; throws {@link PkiException} if the certificate or key is invalid. */
  public RootCa rootCa(Instant now) {
    return RootCa.of(rootCertificate, rootKey, now);
  }

  /** Returns why this client-supplied identity is invalid, if so. Never quotes a secret. */
  public Optional<String> validationError(Instant now) {
    if (Stream.of(id, rootCertificate, rootKey, workerToken, managerToken)
        .anyMatch(field -> field == null)) {
      return Optional.of(
          "a field is missing (expected: ID, RootCertificate, RootKey, WorkerToken, ManagerToken)");
    }
    if (!id.matches("[0-9a-z]{25}")) {
      return Optional.of("ID has " + id.length() + " characters (expected: 25 of 0-9 and a-z)");
    }
    try {
      String root = rootCa(now).certificate();
      return Stream.of(workerToken, managerToken)
                  .distinct()
                  .filter(token -> token.equals(token.strip()))
                  .filter(
                      token ->
                          JoinToken.parse(token).filter(it -> it.matchesRoot(root)).isPresent())
                  .count()
              == 2
          ? Optional.empty()
          : Optional.of("wrong tokens (expected: two different join tokens for the certificate)");
    } catch (PkiException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String toString() {
    return "<identity of swarm " + id + ">";
  }
}
