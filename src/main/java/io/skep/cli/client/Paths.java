package io.skep.cli.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Builds the paths of requests. */
public final class Paths {
  private Paths() {}

  /** Encodes user input for use as a path segment or query value. */
  public static String part(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
