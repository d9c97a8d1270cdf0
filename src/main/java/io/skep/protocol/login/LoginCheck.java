package io.skep.protocol.login;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/** Asks registries whether they accept a login. */
@FunctionalInterface
public interface LoginCheck {
  /** For a manager without an engine. */
  LoginCheck NONE = (_, _) -> Verdict.UNKNOWN;

  /** What the registry says. */
  enum Verdict {
    /** It shows the image, or says that it has no such tag. */
    ACCEPTED,
    REFUSED,
    /** It does not answer, or fails. */
    UNKNOWN
  }

  /**
   * Blocks for some seconds at most.
   *
   * @param login the value of {@code X-Registry-Auth}; empty for none
   */
  Verdict of(String image, String login);

  /** Returns the answer of {@code GET /distribution/{name}/json}; empty if it fails. Blocks. */
  default Optional<JsonNode> describe(String image, String login) {
    return Optional.empty();
  }
}
