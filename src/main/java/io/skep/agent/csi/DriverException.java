package io.skep.agent.csi;

import java.util.Collection;
import java.util.Comparator;

/** A CSI volume driver is missing, unresponsive or rejected a call. The message is for users. */
public final class DriverException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int LONGEST = 1_000;

  public DriverException(String message) {
    super(message);
  }

  /** Returns the message in a form that is safe to store: truncated, with these secrets masked. */
  public String words(Collection<String> secrets) {
    String words = String.valueOf(getMessage());
    for (String secret :
        secrets.stream()
            .map(String::strip)
            .filter(each -> !each.isEmpty())
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList()) {
      words = words.replace(secret, "***");
    }
    return words.length() <= LONGEST ? words : words.substring(0, LONGEST) + "...";
  }
}
