package io.skep.compose;

import io.skep.model.spec.ComposeService;
import java.util.Optional;
import java.util.stream.Stream;

/** Whose meaning counts where {@code docker stack deploy} and Compose disagree. */
public enum FileFormat {
  /** The services must be the same as with {@code docker stack deploy}. */
  STACK("stack"),
  /** The services must do what they do after {@code docker compose up}. */
  COMPOSE("compose"),
  /**
   * What Skep 0.3.0 made of files that only Compose takes: a few more keys than in a stack file,
   * and Swarm's defaults. Only stacks that were deployed so have it, and their specs must not
   * change.
   */
  EARLIER_COMPOSE("compose-0.3");

  /** The key of a model that names its format. */
  public static final String KEY = "x-skep-format";

  /** The label of each service that was read as {@link #COMPOSE}. */
  public static final String LABEL = ComposeService.FORMAT_LABEL;

  private final String word;

  FileFormat(String word) {
    this.word = word;
  }

  /** Returns its name in files, requests and plans. */
  public String word() {
    return word;
  }

  /** Returns the format with this name. */
  public static Optional<FileFormat> named(String word) {
    return Stream.of(values()).filter(format -> format.word.equals(word)).findFirst();
  }
}
