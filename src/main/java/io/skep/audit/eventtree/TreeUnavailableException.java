package io.skep.audit.eventtree;

import java.io.Serial;

/** The tree does not have all events. The message says why, for the client. */
public final class TreeUnavailableException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  TreeUnavailableException(String message) {
    super(message);
  }

  /** Returns the error of a reader that the archive has overtaken. */
  static TreeUnavailableException archived(long index) {
    return new TreeUnavailableException(
        "the events up to " + index + " have just moved to the archive");
  }
}
