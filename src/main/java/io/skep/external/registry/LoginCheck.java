package io.skep.external.registry;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/** Asks image registries whether they accept a login (credentials). */
@FunctionalInterface
public interface LoginCheck {
  /** The check of a manager without a Docker Engine, which cannot reach registries. */
  LoginCheck NONE = (_, _) -> Verdict.UNKNOWN;

  enum Verdict {
    /** The registry returned the image, or reported that the tag does not exist. */
    ACCEPTED,
    REFUSED,
    /** The registry did not respond, or failed. */
    UNKNOWN
  }

  /** Tests an {@code X-Registry-Auth} value (empty for no login). Blocks a few seconds at most. */
  Verdict check(String image, String login);

  /** Returns the response of {@code GET /distribution/{name}/json}; empty on failure. Blocks. */
  default Optional<JsonNode> fetchDistribution(String image, String login) {
    return Optional.empty();
  }
}
