package io.skep.compose;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.display.PlainText;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * How a model is read, and why. The request decides, then the file, then the stack that is
 * deployed. A new stack is read as Compose reads it if it takes over a project, or is not evidently
 * written for Swarm.
 *
 * @param reason a clause that follows "because"
 */
record FormatChoice(FileFormat format, String reason) {
  /** The field of a request that chooses the format. */
  static final String FIELD = "readAs";

  private static final String KEPT = "the stack was deployed that way";

  /**
   * Chooses the format for a request.
   *
   * @param runsAsEarlier whether a deployed service has what only {@link
   *     FileFormat#EARLIER_COMPOSE} makes of the model
   */
  static FormatChoice of(
      JsonNode body,
      Optional<FileFormat> declared,
      DeployedStack deployed,
      BooleanSupplier runsAsEarlier) {
    JsonNode model = body.path("compose");
    Optional<FileFormat> asked = FileFormat.named(body.path(FIELD).asText());
    if (asked.isPresent()) {
      return new FormatChoice(asked.get(), "--read-as says so");
    }
    boolean takesOver = body.path("takeOver").asBoolean();
    if (deployed.services().isEmpty() && !deployed.swarm().readsAsCompose() && !takesOver) {
      boolean needsCompose =
          declared.map(FileFormat.COMPOSE::equals).orElseGet(() -> FormatSigns.needsCompose(model));
      return new FormatChoice(
          needsCompose ? FileFormat.EARLIER_COMPOSE : FileFormat.STACK,
          "the swarm has the defaults of Skep 0.3.0");
    }
    boolean unlabelled = !deployed.services().isEmpty() && !deployed.isOfCompose();
    String last = deployed.lastUnlabelled().orElse(null);
    if (declared.isPresent()) {
      // Skep 0.3.0 had the key too, with its own meaning.
      return declared.get() == FileFormat.COMPOSE
              && unlabelled
              && !FileFormat.STACK.word().equals(last)
          ? new FormatChoice(FileFormat.EARLIER_COMPOSE, KEPT)
          : new FormatChoice(declared.get(), FileFormat.KEY + " says so");
    }
    if (!unlabelled) {
      return deployed.isOfCompose()
          ? new FormatChoice(FileFormat.COMPOSE, KEPT)
          : ofNew(model, takesOver);
    }
    // Skep 0.3.0 noted nothing, and went by the files. Its deployments may be forgotten.
    boolean isEarlier =
        last == null
            ? FormatSigns.needsCompose(model) && runsAsEarlier.getAsBoolean()
            : last.isEmpty()
                ? FormatSigns.needsCompose(model)
                : last.equals(FileFormat.EARLIER_COMPOSE.word());
    return new FormatChoice(isEarlier ? FileFormat.EARLIER_COMPOSE : FileFormat.STACK, KEPT);
  }

  private static FormatChoice ofNew(JsonNode model, boolean takesOver) {
    if (FormatSigns.needsStack(model)) {
      return new FormatChoice(FileFormat.STACK, "Compose refuses it");
    }
    if (takesOver) {
      return new FormatChoice(FileFormat.COMPOSE, "it takes over a project of Compose");
    }
    if (FormatSigns.needsCompose(model) && !FormatSigns.isOrderedStack(model)) {
      return new FormatChoice(FileFormat.COMPOSE, "only Compose takes it");
    }
    return FormatSigns.ofSwarm(model)
        .map(sign -> new FormatChoice(FileFormat.STACK, "it has " + PlainText.line(sign)))
        .orElse(new FormatChoice(FileFormat.COMPOSE, "nothing shows that it is written for Swarm"));
  }
}
