package io.skep.external.csi;

import java.util.Collection;
import java.util.Comparator;

/** A CSI volume driver is missing, unresponsive or rejected a call. The message is for users. */
public final class DriverException extends RuntimeException {
  private static final int MAX_MESSAGE_LENGTH = 1_000;

  public DriverException(String message) {
    super(message);
  }

  /** Returns the message in a form that is safe to store: truncated, with these secrets masked. */
  public String redactedMessage(Collection<String> secrets) {
    String message = String.valueOf(getMessage());
    for (String secret :
        secrets.stream()
            .map(String::strip)
            .filter(each -> !each.isEmpty())
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList()) {
      message = message.replace(secret, "***");
    }
    return message.length() <= MAX_MESSAGE_LENGTH
        ? message
        : message.substring(0, MAX_MESSAGE_LENGTH) + "...";
  }
}
