package io.skep.api.json;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks a request's {@code Content-Type} where Docker does, which excludes most swarm routes. */
public final class JsonContentType {
  /** What Pekko HTTP reports as the type of a forwarded request that has no such header. */
  private static final Set<String> UNTYPED = Set.of("none/none", "application/octet-stream");

  private static final String TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z{}-]+";
  private static final Pattern PARAMETER =
      Pattern.compile("\\s*;\\s*" + TOKEN + "\\s*=\\s*(?:" + TOKEN + "|\"(?:[^\"\\\\]|\\\\.)*+\")");

  private JsonContentType() {}

  /** Throws {@link ApiException} 400 if the content type is not JSON or is missing. */
  public static void require(ApiRequest request) {
    String sent = request.headers().value("Content-Type").orElse("");
    if (!isJson(sent)) {
      String reported = UNTYPED.contains(sent) ? "" : sent;
      throw new ApiException(
          400, "Content-Type specified (" + reported + ") must be 'application/json'");
    }
  }

  /** Parses a media type as Go does: parameters need a value; a trailing semicolon is allowed. */
  private static boolean isJson(String sent) {
    int end = sent.indexOf(';');
    String type = end < 0 ? sent : sent.substring(0, end);
    Matcher parameter = PARAMETER.matcher(sent).region(type.length(), sent.length());
    while (parameter.lookingAt()) {
      parameter.region(parameter.end(), sent.length());
    }
    String rest = sent.substring(parameter.regionStart()).strip();
    return type.strip().equalsIgnoreCase("application/json")
        && (rest.isEmpty() || rest.equals(";"));
  }
}
