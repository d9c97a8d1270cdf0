package io.skep.access;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an event is about, as far as that decides who may see it.
 *
 * @param labels those that the object had at the event; null if it has none, or they are unknown
 * @param owner the subject whose own affair it is, such as a refusal; null if it is nobody's
 */
public record Topic(Kind kind, @Nullable Map<String, String> labels, @Nullable String owner) {
  /** Only for those who may read the whole history. */
  public static final Topic ANYTHING = new Topic(Kind.HISTORY, null, null);

  /** An object that had these labels. */
  public static Topic of(Kind kind, @Nullable Map<String, String> labels) {
    return new Topic(kind, labels, null);
  }

  /** The affair of one subject. */
  public static Topic ownedBy(String subject) {
    return new Topic(Kind.HISTORY, null, subject);
  }
}
