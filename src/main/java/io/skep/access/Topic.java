package io.skep.access;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The properties of an event that decide which clients may see it. The labels are those of its
 * object at the time; null if none or unknown. The owner, if any, is a client that may always see
 * the event, such as the sender of a refused request.
 */
public record Topic(Kind kind, @Nullable Map<String, String> labels, @Nullable String owner) {
  /** An event that is visible only to clients that may read the whole history. */
  public static final Topic RESTRICTED = new Topic(Kind.HISTORY, null, null);

  public static Topic of(Kind kind, @Nullable Map<String, String> labels) {
    return new Topic(kind, labels, null);
  }

  public static Topic ownedBy(String subject) {
    return new Topic(Kind.HISTORY, null, subject);
  }
}
