package io.skep.api.http;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skep.api.http.message.Headers;
import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Parses the target of a request: its version, path, query, filters and moment. */
public final class UrlTarget implements FuzzTarget {
  private static final Pattern VERSIONED = Pattern.compile("/v1\\.[0-9]{1,4}/");

  @Override
  public List<byte[]> seeds() {
    return Inputs.of(
        "/v1.41/services?filters={\"name\":{\"web\":true},\"label\":[\"a=b\"]}&status=1",
        "/tasks?filters=%7B%22node%22%3A%5B%22n%201%22%5D%7D",
        "http://docker/v1.24.0/networks/a%2Fb+c?verbose&asOf=17",
        "/v1.55/nodes?asOf=2026-01-31T10:00:00%2B01:00");
  }

  @Override
  public List<String> words() {
    return List.of(
        "/v1",
        ".1",
        "/",
        "?",
        "&",
        "=",
        ";",
        "%",
        "%2",
        "%ff",
        "%00",
        "%+1",
        "[",
        "]",
        "{\"a\":",
        "\"",
        "\\u",
        "true",
        "filters=",
        "asOf=",
        "%2B999999999");
  }

  @Override
  public boolean accepts(byte[] input) {
    String text = new String(input, ISO_8859_1);
    RequestTarget target = RequestTarget.parse(text);
    if (text.startsWith("/")) {
      requireEqual(
          RequestTarget.parse(target.toString()), target, "a written target reads the same");
    }
    require(
        target.version().isPresent() || !VERSIONED.matcher(text).lookingAt(),
        "no character in a path hides its version");
    require(!target.segments().isEmpty(), "a path has a segment");
    Query query = Query.parse(target.rawQuery());
    try {
      checkMoment(query);
      Map<String, List<String>> filters = Filters.parse(query.text("filters"), 400);
      requireEqual(
          Filters.parse(Json.line(filters).utf8String(), 400),
          filters,
          "written filters read the same");
      return QueryValidation.parseError(target.rawQuery()).isEmpty();
    } catch (ApiException refused) {
      requireEqual(refused.status(), 400, "the client is at fault");
      return false;
    }
  }

  private static void checkMoment(Query query) {
    if (AsOf.of(query, Headers.NONE).orElse(null) instanceof AsOf.Time(Instant time)) {
      requireEqual(
          AsOf.parse("asOf", time.toString()), new AsOf.Time(time), "a time reads the same");
    }
  }
}
