package io.skep.cli.output;

import io.skep.model.display.SecretMasking;
import picocli.CommandLine.Option;

/** The {@code --reveal} option, for commands whose output masks credentials by default. */
public final class RevealOption {
  @Option(names = "--reveal", description = "show values that look like credentials")
  boolean reveal;

  public String applyTo(String path) {
    return reveal ? path + (path.contains("?") ? "&" : "?") + "reveal=true" : path;
  }

  /** Returns the masking for values that the command formats itself. */
  public SecretMasking masking() {
    return SecretMasking.unlessRevealed(reveal);
  }
}
