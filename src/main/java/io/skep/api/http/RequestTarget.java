package io.skep.api.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed target of a request line. The path is still percent-encoded, and lacks the API
 * version, which {@code versionText} has as written. A missing version or query is empty.
 */
public record RequestTarget(
    Optional<ApiVersion> version, String versionText, String path, String rawQuery) {

  private static final Pattern VERSIONED = Pattern.compile("(?s)/v([0-9.]+)(/.*)");
  private static final Pattern ABSOLUTE = Pattern.compile("(?is)https?://[^/?]*(.*)");

  /** Parses the target of a request line. Of an absolute URL, scheme and host are dropped. */
  public static RequestTarget parse(String target) {
    Matcher absolute = ABSOLUTE.matcher(target);
    String relative = absolute.matches() ? absolute.group(1) : target;
    int queryStart = relative.indexOf('?');
    String fullPath = queryStart < 0 ? relative : relative.substring(0, queryStart);
    String query = queryStart < 0 ? "" : relative.substring(queryStart + 1);
    Matcher versioned = VERSIONED.matcher(fullPath);
    if (versioned.matches()) {
      Optional<ApiVersion> version = ApiVersion.parse(versioned.group(1));
      if (version.isPresent()) {
        return new RequestTarget(version, versioned.group(1), versioned.group(2), query);
      }
    }
    return new RequestTarget(Optional.empty(), "", fullPath, query);
  }

  public RequestTarget withVersion(ApiVersion other) {
    return new RequestTarget(Optional.of(other), other.toString(), path, rawQuery);
  }

  public RequestTarget withRawQuery(String other) {
    return new RequestTarget(version, versionText, path, other);
  }

  public List<String> segments() {
    List<String> segments = new ArrayList<>();
    for (String segment : path.substring(path.startsWith("/") ? 1 : 0).split("/", -1)) {
      segments.add(decode(segment));
    }
    return segments;
  }

  private static String decode(String segment) {
    if (segment.indexOf('%') < 0) {
      return segment;
    }
    try {
      return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      return segment;
    }
  }

  /** The target as it is written in a request line. */
  @Override
  public String toString() {
    return (versionText.isEmpty() ? "" : "/v" + versionText)
        + path
        + (rawQuery.isEmpty() ? "" : "?" + rawQuery);
  }
}
