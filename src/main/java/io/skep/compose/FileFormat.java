package io.skep.compose;

import io.skep.model.spec.ComposeService;
import java.util.Optional;
import java.util.stream.Stream;

/** Selects whose semantics apply where {@code docker stack deploy} and Compose disagree. */
public enum FileFormat {
  /** Services get the same specs as with {@code docker stack deploy}. */
  STACK("stack"),
  /** The services must behave as they do after {@code docker compose up}. */
  COMPOSE("compose"),
  /**
   * How Skep 0.3.0 read files that only Compose accepts: a few more keys than in a stack file, and
   * Swarm's defaults. Retained for stacks deployed that way, whose specs must not change.
   */
  LEGACY_COMPOSE("compose-0.3");

  /** The top-level key with which a file declares its format. */
  public static final String KEY = "x-skep-format";

  /** The label on each service that comes from a file in the {@link #COMPOSE} format. */
  public static final String LABEL = ComposeService.FORMAT_LABEL;

  private final String id;

  FileFormat(String id) {
    this.id = id;
  }

  /** The format's name in files, requests and deployment plans. */
  public String id() {
    return id;
  }

  public static Optional<FileFormat> named(String id) {
    return Stream.of(values()).filter(format -> format.id.equals(id)).findFirst();
  }
}
