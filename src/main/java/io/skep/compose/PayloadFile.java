package io.skep.compose;

/** Extension keys with which the CLI describes the source file of a secret or config. */
public final class PayloadFile {
  /** True if the file's owner may execute it. */
  public static final String EXECUTABLE = "x-skep-executable";

  /** Why the content was not sent, such as "is empty"; set if a swarm cannot store the file. */
  public static final String UNSENT_REASON = "x-skep-unsent";

  private PayloadFile() {}
}
