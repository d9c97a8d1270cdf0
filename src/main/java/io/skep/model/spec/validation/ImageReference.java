package io.skep.model.spec.validation;

import java.util.Locale;
import java.util.regex.Pattern;

/** Validates image names by Docker's grammar: {@code [host[:port]/]path[:tag][@digest]}. */
final class ImageReference {
  private static final int MAX_REFERENCE_LENGTH = 1024;
  private static final int MAX_PATH_LENGTH = 255;
  private static final Pattern IMAGE_ID = Pattern.compile("[a-f0-9]{64}");
  private static final Pattern HOST =
      Pattern.compile(
          "(?:[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?|\\[[a-fA-F0-9:]+])(?::[0-9]+)?");
  private static final Pattern PATH_PART = Pattern.compile("[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*");
  private static final Pattern TAG = Pattern.compile("\\w[\\w.-]{0,127}");
  private static final Pattern DIGEST =
      Pattern.compile("[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9A-Fa-f]{32,}");

  private ImageReference() {}

  static boolean isValid(String text) {
    if (text.length() > MAX_REFERENCE_LENGTH || IMAGE_ID.matcher(text).matches()) {
      return false;
    }
    int at = text.indexOf('@');
    if (at >= 0 && !DIGEST.matcher(text.substring(at + 1)).matches()) {
      return false;
    }
    String withoutDigest = at < 0 ? text : text.substring(0, at);
    int slash = withoutDigest.indexOf('/');
    boolean hasHost = slash > 0 && isHost(withoutDigest.substring(0, slash));
    if (hasHost && !HOST.matcher(withoutDigest.substring(0, slash)).matches()) {
      return false;
    }
    String rest = hasHost ? withoutDigest.substring(slash + 1) : withoutDigest;
    int colon = rest.lastIndexOf(':');
    boolean hasTag = colon > rest.lastIndexOf('/');
    if (hasTag && !TAG.matcher(rest.substring(colon + 1)).matches()) {
      return false;
    }
    String path = hasTag ? rest.substring(0, colon) : rest;
    return path.length() <= MAX_PATH_LENGTH && isPath(path);
  }

  private static boolean isHost(String firstComponent) {
    return firstComponent.contains(".")
        || firstComponent.contains(":")
        || firstComponent.equals("localhost")
        || !firstComponent.equals(firstComponent.toLowerCase(Locale.ROOT));
  }

  private static boolean isPath(String path) {
    for (String part : path.split("/", -1)) {
      if (!PATH_PART.matcher(part).matches()) {
        return false;
      }
    }
    return true;
  }
}
