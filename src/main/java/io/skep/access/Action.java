package io.skep.access;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The unit of authorization: a verb on an object, such as updating a service.
 *
 * @param labels the object's labels; null if it may be any object of its kind
 */
public record Action(Verb verb, Kind kind, @Nullable Map<String, String> labels) {
  /** An action on any object of a kind. */
  public Action(Verb verb, Kind kind) {
    this(verb, kind, null);
  }
}
