package io.skep.api.http.message;

import java.io.IOException;

/** The peer sent something that is not an HTTP/1 message, or that exceeds a limit. */
public final class MalformedMessageException extends IOException {

  public MalformedMessageException(String message) {
    super(message);
  }
}
