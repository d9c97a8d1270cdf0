package io.skep.external.registry;

import com.typesafe.config.Config;
import io.skep.model.spec.container.ImageName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings of {@code skep.node-login}, which let a node pull with its own Docker logins.
 *
 * @param registries the hosts, each with an optional path, for which the node may use its logins
 * @param directory the directory of Docker's {@code config.json}; empty to search the usual places
 * @param timeout how long a credential helper may run
 */
public record RegistryLoginSettings(
    List<String> registries, Optional<Path> directory, Duration timeout) {
  private static final String SECTION = "skep.node-login";
  private static final Pattern REGISTRY =
      Pattern.compile(
          "(?:localhost|[\\w-]+(?:\\.[\\w-]+)+|[\\w-]+(?=:)|\\[[\\p{XDigit}:]+])(?::\\d{1,5})?"
              + "(?:/[a-z0-9][a-z0-9._-]*)*");

  /** Parses the daemon's settings; throws {@link IllegalArgumentException} for an invalid value. */
  public static RegistryLoginSettings of(Config config) {
    Config section = config.getConfig(SECTION);
    List<String> registries = List.copyOf(section.getStringList("registries"));
    for (String each : registries) {
      require(
          REGISTRY.matcher(each).matches(),
          "registries: " + each,
          "the start of images' names, such as registry.example:5000 or docker.io/shop");
    }
    String directory = section.getString("docker-config");
    require(
        directory.isEmpty() || (directory.startsWith("/") && !directory.endsWith("/config.json")),
        "docker-config: " + directory,
        "the absolute path of the directory that has config.json");
    return new RegistryLoginSettings(
        registries,
        directory.isEmpty() ? Optional.empty() : Optional.of(Path.of(directory)),
        section.getDuration("timeout"));
  }

  /** Whether the node's own login may be used for this image. */
  boolean covers(String image) {
    String name = ImageName.familiar(image).replaceFirst("@.*", "").replaceFirst(":[^:/]*$", "");
    String fullName =
        !ImageName.registry(image).isEmpty()
            ? name
            : (name.contains("/") ? "docker.io/" : "docker.io/library/") + name;
    return !fullName.contains("/..")
        && registries.stream().anyMatch(prefix -> (fullName + "/").startsWith(prefix + "/"));
  }

  private static void require(boolean isValid, String setting, String expected) {
    if (!isValid) {
      throw new IllegalArgumentException(
          "%s.%s (expected: %s)".formatted(SECTION, setting, expected));
    }
  }
}
