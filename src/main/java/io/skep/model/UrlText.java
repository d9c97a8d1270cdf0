package io.skep.model;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Escapes text for use in URLs. */
public final class UrlText {
  private UrlText() {}

  /** Percent-encodes a path segment or a query value. A space becomes {@code %20}. */
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
