package io.skep.compose;

/** The keys by which a client describes the file of a secret or config, beside its content. */
public final class PayloadFile {
  /** Is true if the file's owner may execute it. */
  public static final String EXECUTABLE = "x-skep-executable";

  /** Says why no content is sent, as in "is empty". A swarm could not store it. */
  public static final String UNSENT = "x-skep-unsent";

  private PayloadFile() {}
}
