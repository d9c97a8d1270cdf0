package io.skep.cli.output;

import io.skep.model.display.Masking;
import picocli.CommandLine.Option;

/** The option of all commands that print summaries, in which credentials are masked. */
public final class RevealOption {
  @Option(names = "--reveal", description = "show values that look like credentials")
  boolean reveal;

  /** Returns the path of a request with the parameter that asks for the same. */
  public String in(String path) {
    return reveal ? path + (path.contains("?") ? "&" : "?") + "reveal=true" : path;
  }

  /** Returns how a command masks what it formats itself. */
  public Masking masking() {
    return Masking.unless(reveal);
  }
}
