package io.skep.model.image;

import io.skep.model.Sha256;
import io.skep.model.spec.container.ImageName;
import java.time.Instant;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name under which {@code skep deploy --build} builds an image, such as {@code
 * shop:skep-build-1700000000-0123456789ab-89abcdef}. It belongs to one command, so no other build
 * can move it, and a build that is not released moves no name that others use. It has the image's
 * repository, by which the right to use it goes.
 */
public final class BuildTag {
  /** How the tag begins. */
  public static final String PREFIX = "skep-build-";

  private static final Pattern NAME =
      Pattern.compile(".*:" + PREFIX + "(\\d{1,12})-[0-9a-f]{12}-[0-9a-f]{8}");

  /** Begins the name under which the command of 0.4.0 holds an image during a build. */
  private static final String SPARE_PREFIX = "skep-before-build:";

  private BuildTag() {}

  /** Returns the ID for the builds of a new command. */
  public static String newId(Instant now, RandomGenerator random) {
    return now.getEpochSecond() + "-" + HexFormat.of().toHexDigits(random.nextLong(), 12);
  }

  /** Returns the name for the build of an image. */
  public static String of(String image, String id) {
    String name = ImageName.familiar(image);
    return "%s:%s%s-%s"
        .formatted(
            ImageName.repository(name),
            PREFIX,
            id,
            HexFormat.of().formatHex(Sha256.of(name), 0, 4));
  }

  /** Whether this is such a name. */
  public static boolean matches(String name) {
    return NAME.matcher(name).matches();
  }

  /** Whether the build of any release gives this name to an image for a while. */
  public static boolean isTemporary(String name) {
    return matches(name) || name.startsWith(SPARE_PREFIX);
  }

  /** Whether this is such a name, of a command that began before that time. */
  public static boolean isBefore(String name, Instant time) {
    Matcher parts = NAME.matcher(name);
    return parts.matches() && Long.parseLong(parts.group(1)) < time.getEpochSecond();
  }
}
