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
 * A version of Skep, with the newest storage format of events that it can read. Formats are
 * numbered from 1, and described in {@code docs/dev/storage-format.md}.
 */
public record Release(String version, int format) {
  /** The last release that did not report its version to other nodes. */
  public static final Release V0_1 = new Release("0.1.0", 1);

  public static final Release V0_2 = new Release("0.2.0", 2);
  public static final Release V0_3 = new Release("0.3.0", 3);
  public static final Release V0_4 = new Release("0.4.0", 4);

  /** The running release. Its version comes from the Maven build. */
  public static final Release CURRENT = new Release(builtVersion(), 5);

  public static Release oldestWithFormat(int format) {
    return Stream.of(V0_1, V0_2, V0_3, V0_4)
        .filter(release -> release.format >= format)
        .findFirst()
        .orElse(CURRENT);
  }

  /** Returns the release with this version, such as {@code 0.4.0} or {@code 0.4}. */
  public static Optional<Release> named(String version) {
    return Stream.of(V0_1, V0_2, V0_3, V0_4, CURRENT)
        .filter(release -> Set.of(version, version + ".0").contains(release.version))
        .findFirst();
  }

  public boolean supports(Feature feature) {
    return feature.existsInFormat(format);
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
