package io.skep.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A version of Skep. The rules for formats are in {@code docs/dev/storage-format.md}.
 *
 * @param format the newest format of a swarm's events that it can read, from 1
 */
public record Release(String version, int format) {
  /** The last one that did not tell its version to other nodes. */
  public static final Release FIRST = new Release("0.1.0", 1);

  /** The release that introduced format 2. */
  public static final Release SECOND = new Release("0.2.0", 2);

  /** The release that introduced format 3. */
  public static final Release THIRD = new Release("0.3.0", 3);

  /** The release that introduced format 4. */
  public static final Release FOURTH = new Release("0.4.0", 4);

  /** This one. Its version is that of the pom. */
  public static final Release CURRENT = new Release(builtVersion(), 5);

  /** Returns the oldest release that can read this format. */
  public static Release oldestWith(int format) {
    return Stream.of(FIRST, SECOND, THIRD, FOURTH)
        .filter(release -> release.format >= format)
        .findFirst()
        .orElse(CURRENT);
  }

  /** Returns the release with this version, such as {@code 0.4.0} or {@code 0.4}. */
  public static Optional<Release> named(String version) {
    return Stream.of(FIRST, SECOND, THIRD, FOURTH, CURRENT)
        .filter(release -> Set.of(version, version + ".0").contains(release.version))
        .findFirst();
  }

  /** Whether a node with this release knows the feature. */
  public boolean supports(Feature feature) {
    return feature.isIn(format);
  }

  private static String builtVersion() {
    try (InputStream in =
        Objects.requireNonNull(Release.class.getResourceAsStream("version.txt"), "version.txt")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
