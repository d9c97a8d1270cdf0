package io.skep.access;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Something that a request would do.
 *
 * @param labels those of the object; null if it may be any object of its kind
 */
public record Action(Verb verb, Kind kind, @Nullable Map<String, String> labels) {
  /** An action on any object of a kind. */
  public Action(Verb verb, Kind kind) {
    this(verb, kind, null);
  }
}
