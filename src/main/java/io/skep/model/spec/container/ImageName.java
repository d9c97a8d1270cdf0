package io.skep.model.spec.container;

import java.util.regex.Pattern;

/** Formats image names as Docker shows them. */
public final class ImageName {
  private static final Pattern IMAGE_ID = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern DOCKER_HUB_PREFIX =
      Pattern.compile("^(?:index\\.)?docker\\.io/(?:library/)?");
  private static final Pattern LIBRARY_PREFIX = Pattern.compile("^library/(?=[^/]+$)");

  private ImageName() {}

  /** Returns Docker's short ("familiar") form, with {@code :latest} if it has no tag or digest. */
  public static String familiar(String name) {
    if (name.isEmpty() || IMAGE_ID.matcher(name).matches()) {
      return name;
    }
    String shortName =
        LIBRARY_PREFIX.matcher(DOCKER_HUB_PREFIX.matcher(name).replaceFirst("")).replaceFirst("");
    return hasTagOrDigest(shortName) ? shortName : shortName + ":latest";
  }

  /** The short form of the name, without tag and digest. */
  public static String repository(String name) {
    return familiar(name).replaceFirst("(:[^:/@]*)?(@.*)?$", "");
  }

  public static String withoutDigest(String name) {
    return name.replaceFirst("@.*", "");
  }

  public static boolean hasTagOrDigest(String name) {
    return name.contains("@") || name.indexOf(':', name.lastIndexOf('/') + 1) >= 0;
  }

  /** The host of the image's registry; empty for Docker's default one. */
  public static String registry(String name) {
    String[] parts = familiar(name).split("/", 2);
    return parts.length == 2 && parts[0].matches("localhost|.*[.:A-Z].*") ? parts[0] : "";
  }

  public static boolean shareRegistry(String one, String other) {
    return registry(one).equals(registry(other));
  }
}
