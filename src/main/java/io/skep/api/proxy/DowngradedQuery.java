package io.skep.api.proxy;

import io.skep.api.http.ApiVersion;
import io.skep.api.http.Query;
import io.skep.api.http.RequestTarget;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Rejects or translates query parameters that an older Docker Engine would ignore. Otherwise it
 * would load, show or remove all platforms of an image instead of one, or prune the whole build
 * cache instead of a part.
 */
final class DowngradedQuery {

  private static final String RESERVED_SPACE_PARAMETER = "reserved-space=";
  private static final ApiVersion RESERVED_SPACE_VERSION = new ApiVersion(1, 48);

  /** A query parameter and the API version that introduced it. */
  private record Rule(String method, Pattern path, String parameter, ApiVersion since) {
    Rule(String method, String path, String parameter, int since) {
      this(method, Pattern.compile(path), parameter, new ApiVersion(1, since));
    }

    boolean isViolated(String requestMethod, RequestTarget target, ApiVersion engineVersion) {
      return method.equals(requestMethod)
          && engineVersion.compareTo(since) < 0
          && path.matcher(target.path()).matches()
          && !Query.parse(target.rawQuery()).text(parameter).isEmpty();
    }
  }

  private static final List<Rule> RULES =
      List.of(
          new Rule("POST", "/images/.+/push", "platform", 46),
          new Rule("POST", "/images/load", "platform", 48),
          new Rule("GET", "/images/(.+/)?get", "platform", 48),
          new Rule("GET", "/images/.+/history", "platform", 48),
          new Rule("GET", "/images/.+/json", "platform", 49),
          new Rule("DELETE", "/images/.+", "platforms", 50),
          new Rule("POST", "/build/prune", "max-used-space", 48),
          new Rule("POST", "/build/prune", "min-free-space", 48));

  private DowngradedQuery() {}

  /** Returns the target adapted to the engine; throws 400 if the engine cannot support it. */
  static RequestTarget of(String method, RequestTarget target, ApiVersion engineVersion) {
    if (target.rawQuery().isEmpty()) {
      return target;
    }
    Optional<Rule> violated =
        RULES.stream().filter(rule -> rule.isViolated(method, target, engineVersion)).findFirst();
    if (violated.isPresent()) {
      Rule rule = violated.get();
      throw DowngradedContainer.unsupported(
          "\"" + rule.parameter() + "\"", rule.since(), engineVersion);
    }
    return target.path().equals("/build/prune")
            && engineVersion.compareTo(RESERVED_SPACE_VERSION) < 0
        ? target.withRawQuery(target.rawQuery().replace(RESERVED_SPACE_PARAMETER, "keep-storage="))
        : target;
  }
}
