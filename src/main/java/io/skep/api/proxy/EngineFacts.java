package io.skep.api.proxy;

import io.skep.api.http.ApiVersion;
import io.skep.api.http.message.ResponseHead;

/**
 * The versions and properties of a Docker Engine.
 *
 * @param apiVersion the newest API version that it supports; {@code oldestVersion} is the oldest
 * @param software its name and version, such as {@code Docker/28.5.2 (linux)}; empty if unknown
 * @param builderVersion the default builder for clients; empty if unknown
 */
public record EngineFacts(
    ApiVersion apiVersion,
    ApiVersion oldestVersion,
    String software,
    String builderVersion,
    boolean experimental,
    String osType) {

  /** Assumed values, used until the engine has responded for the first time. */
  public static final EngineFacts UNKNOWN =
      new EngineFacts(ApiVersion.MINIMUM, ApiVersion.MINIMUM, "", "", false, "linux");

  /** Reads the facts from the response to a ping, which lacks only the oldest version. */
  static EngineFacts of(ResponseHead ping) {
    return new EngineFacts(
        apiVersionOf(ping),
        ApiVersion.MINIMUM,
        software(ping),
        ping.headers().value("Builder-Version").orElse(""),
        ping.headers().value("Docker-Experimental").filter("true"::equals).isPresent(),
        ping.headers().value("Ostype").orElse("linux"));
  }

  private static ApiVersion apiVersionOf(ResponseHead response) {
    return response
        .headers()
        .value("Api-Version")
        .flatMap(ApiVersion::parse)
        .orElse(ApiVersion.MINIMUM);
  }

  private static String software(ResponseHead response) {
    return response.headers().value("Server").orElse("");
  }

  /** Whether a response seems to come from the engine that these facts describe. */
  boolean matches(ResponseHead response) {
    return response.headers().value("Api-Version").isEmpty()
        || (software.equals(software(response)) && apiVersion.equals(apiVersionOf(response)));
  }

  EngineFacts withOldestVersion(ApiVersion oldest) {
    return new EngineFacts(apiVersion, oldest, software, builderVersion, experimental, osType);
  }

  /** Clamps the API version that a client requested to the range that the engine supports. */
  ApiVersion clamp(ApiVersion requested) {
    return requested.lowerOf(apiVersion).higherOf(oldestVersion);
  }
}
