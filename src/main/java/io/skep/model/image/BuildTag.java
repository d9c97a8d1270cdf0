package io.skep.model.image;

import io.skep.model.Sha256;
import io.skep.model.spec.container.ImageName;
import java.time.Instant;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The temporary name under which {@code skep deploy --build} builds an image, such as {@code
 * shop:skep-build-1700000000-0123456789ab-89abcdef}. It is unique to one command, so no other build
 * can retag it, and a build that is never deployed changes no shared tag. It keeps the image's
 * repository, because access rules match on that.
 */
public final class BuildTag {
  public static final String PREFIX = "skep-build-";

  private static final Pattern NAME =
      Pattern.compile(".*:" + PREFIX + "(\\d{1,12})-[0-9a-f]{12}-[0-9a-f]{8}");

  /** The prefix of the name under which release 0.4.0 holds an image during a build. */
  private static final String LEGACY_PREFIX = "skep-before-build:";

  private BuildTag() {}

  /** Returns the ID that all builds of one command share. */
  public static String newId(Instant now, RandomGenerator random) {
    return now.getEpochSecond() + "-" + HexFormat.of().toHexDigits(random.nextLong(), 12);
  }

  public static String forImage(String image, String id) {
    String name = ImageName.familiar(image);
    return "%s:%s%s-%s"
        .formatted(
            ImageName.repository(name),
            PREFIX,
            id,
            HexFormat.of().formatHex(Sha256.of(name), 0, 4));
  }

  public static boolean matches(String name) {
    return NAME.matcher(name).matches();
  }

  /** Whether this is a temporary build name, of this release or of an older one. */
  public static boolean isTemporary(String name) {
    return matches(name) || name.startsWith(LEGACY_PREFIX);
  }

  public static boolean wasStartedBefore(String name, Instant time) {
    Matcher parts = NAME.matcher(name);
    return parts.matches() && Long.parseLong(parts.group(1)) < time.getEpochSecond();
  }
}
