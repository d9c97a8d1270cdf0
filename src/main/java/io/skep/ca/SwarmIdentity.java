package io.skep.ca;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What tells a swarm from all others. A migration chooses it before the swarm exists, so that hosts
 * can wait for the swarm with their tokens.
 *
 * @param rootCertificate PEM
 * @param rootKey PEM; a secret, like the tokens
 */
@DockerJson
public record SwarmIdentity(
    @JsonProperty("ID") String id,
    String rootCertificate,
    String rootKey,
    String workerToken,
    String managerToken) {

  /** Creates a root CA and tokens for the swarm with this id. */
  public static SwarmIdentity create(String id, Instant now, SecureRandom random) {
    RootCa ca = RootCa.create(now, random);
    return new SwarmIdentity(
        id,
        ca.certificate(),
        ca.key(),
        JoinToken.create(ca.certificate(), random),
        JoinToken.create(ca.certificate(), random));
  }

  /** Returns the root CA; throws {@link PkiException} if it is none. */
  public RootCa root(Instant now) {
    return RootCa.of(rootCertificate, rootKey, now);
  }

  /** Returns why a client's identity cannot be that of a swarm. No message contains a secret. */
  public Optional<String> fault(Instant now) {
    if (Stream.of(id, rootCertificate, rootKey, workerToken, managerToken)
        .anyMatch(field -> field == null)) {
      return Optional.of(
          "a field is missing (expected: ID, RootCertificate, RootKey, WorkerToken, ManagerToken)");
    }
    if (!id.matches("[0-9a-z]{25}")) {
      return Optional.of("ID has " + id.length() + " characters (expected: 25 of 0-9 and a-z)");
    }
    try {
      String root = root(now).certificate();
      return Stream.of(workerToken, managerToken)
                  .distinct()
                  .filter(token -> token.equals(token.strip()))
                  .filter(token -> JoinToken.parse(token).filter(it -> it.fits(root)).isPresent())
                  .count()
              == 2
          ? Optional.empty()
          : Optional.of("wrong tokens (expected: two different join tokens for the certificate)");
    } catch (PkiException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Leaves out the secrets. */
  @Override
  public String toString() {
    return "<identity of swarm " + id + ">";
  }
}
