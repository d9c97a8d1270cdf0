package io.skep.access;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The properties of an event that decide which clients may see it.
 *
 * @param labels the object's labels at the time of the event; null if none or unknown
 * @param owner a client that may always see the event, such as its own refused request; or null
 */
public record Topic(Kind kind, @Nullable Map<String, String> labels, @Nullable String owner) {
  /** An event that is visible only to clients that may read the whole history. */
  public static final Topic RESTRICTED = new Topic(Kind.HISTORY, null, null);

  /** Returns the topic of an event about an object that had these labels. */
  public static Topic of(Kind kind, @Nullable Map<String, String> labels) {
    return new Topic(kind, labels, null);
  }

  /** Returns the topic of an event that belongs to one client rather than to an object. */
  public static Topic ownedBy(String subject) {
    return new Topic(Kind.HISTORY, null, subject);
  }
}
