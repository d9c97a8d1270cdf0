package io.skep.compose;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.display.PlainText;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Whether a file is read with Compose or stack semantics, and why (a clause to follow "because").
 * The request decides first, then the file, then the deployed stack. A new stack is read as Compose
 * if it takes over a running Compose project, or is not evidently written for Swarm. {@code
 * LEGACY_COMPOSE} is how Skep 0.3.0 read the files that only Compose accepts.
 */
record FormatChoice(FileFormat format, String reason) {
  static final String REQUEST_FIELD = "readAs";

  private static final String AS_DEPLOYED = "the stack was deployed that way";

  /**
   * Chooses the format for a deploy request; {@code declared} is the one that the file names.
   *
   * @param hasLegacyTraits whether a deployed service shows that Skep 0.3.0's rules were applied
   */
  static FormatChoice of(
      JsonNode body,
      Optional<FileFormat> declared,
      DeployedStack deployed,
      BooleanSupplier hasLegacyTraits) {
    JsonNode model = body.path("compose");
    Optional<FileFormat> requested = FileFormat.named(body.path(REQUEST_FIELD).asText());
    if (requested.isPresent()) {
      return new FormatChoice(requested.get(), "--read-as says so");
    }
    boolean takesOver = body.path("takeOver").asBoolean();
    if (deployed.services().isEmpty() && !deployed.swarm().defaultsToCompose() && !takesOver) {
      boolean needsCompose =
          declared
              .map(FileFormat.COMPOSE::equals)
              .orElseGet(() -> FormatDetection.needsCompose(model));
      return new FormatChoice(
          needsCompose ? FileFormat.LEGACY_COMPOSE : FileFormat.STACK,
          "the swarm has the defaults of Skep 0.3.0");
    }
    boolean isDeployedWithoutLabel = !deployed.services().isEmpty() && !deployed.hasComposeLabel();
    String lastFormat = deployed.lastNonComposeFormat().orElse(null);
    if (declared.isPresent()) {
      // Skep 0.3.0 had this key too, and a stack deployed with it keeps that meaning.
      return declared.get() == FileFormat.COMPOSE
              && isDeployedWithoutLabel
              && !FileFormat.STACK.id().equals(lastFormat)
          ? new FormatChoice(FileFormat.LEGACY_COMPOSE, AS_DEPLOYED)
          : new FormatChoice(declared.get(), FileFormat.KEY + " says so");
    }
    if (!isDeployedWithoutLabel) {
      return deployed.hasComposeLabel()
          ? new FormatChoice(FileFormat.COMPOSE, AS_DEPLOYED)
          : forNewStack(model, takesOver);
    }
    // Skep 0.3.0 chose by the files and recorded no format, so lastFormat is empty. If no
    // deployment is retained, it is null, and the services must confirm the guess.
    boolean isLegacy =
        lastFormat == null
            ? FormatDetection.needsCompose(model) && hasLegacyTraits.getAsBoolean()
            : lastFormat.isEmpty()
                ? FormatDetection.needsCompose(model)
                : lastFormat.equals(FileFormat.LEGACY_COMPOSE.id());
    return new FormatChoice(isLegacy ? FileFormat.LEGACY_COMPOSE : FileFormat.STACK, AS_DEPLOYED);
  }

  private static FormatChoice forNewStack(JsonNode model, boolean takesOver) {
    if (FormatDetection.needsStack(model)) {
      return new FormatChoice(FileFormat.STACK, "Compose refuses it");
    }
    if (takesOver) {
      return new FormatChoice(FileFormat.COMPOSE, "it takes over a project of Compose");
    }
    if (FormatDetection.needsCompose(model) && !FormatDetection.isStackWithDependsOn(model)) {
      return new FormatChoice(FileFormat.COMPOSE, "only Compose takes it");
    }
    return FormatDetection.swarmEvidence(model)
        .map(sign -> new FormatChoice(FileFormat.STACK, "it has " + PlainText.line(sign)))
        .orElse(new FormatChoice(FileFormat.COMPOSE, "nothing shows that it is written for Swarm"));
  }
}
