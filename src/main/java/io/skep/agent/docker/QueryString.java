package io.skep.agent.docker;

import io.skep.model.UrlText;
import java.time.Instant;

/** The query string of a request: empty, or starting with a question mark. */
record QueryString(String text) {
  static final QueryString NONE = new QueryString("");

  static QueryString of(String key, Object value) {
    return NONE.and(key, value);
  }

  QueryString and(String key, Object value) {
    return new QueryString(
        text + (text.isEmpty() ? "?" : "&") + key + "=" + UrlText.encode(value.toString()));
  }

  /** Adds a time in the engine's format, seconds and nanoseconds separated by a point. */
  QueryString and(String key, Instant time) {
    return and(key, "%d.%09d".formatted(time.getEpochSecond(), time.getNano()));
  }

  @Override
  public String toString() {
    return text;
  }
}
