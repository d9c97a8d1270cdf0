package io.skep.access;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The unit of authorization: a verb on an object, such as updating a service. The labels are the
 * object's, or null if it may be any object of its kind.
 */
public record Action(Verb verb, Kind kind, @Nullable Map<String, String> labels) {
  public Action(Verb verb, Kind kind) {
    this(verb, kind, null);
  }
}
