package io.skep.audit.difference;

import io.skep.audit.difference.Difference.How;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Describes the change of a single value, in which credentials may be masked. */
final class Values {
  private static final String DIGEST = "@sha256:";
  private static final int DIGITS = 12;

  private Values() {}

  /**
   * Returns the difference between two values that are already masked.
   *
   * @param omittedBefore the parts that masking has hidden in {@code from}
   * @param omittedAfter the parts that masking has hidden in {@code to}
   */
  static Difference differ(
      String field,
      String key,
      @Nullable String from,
      @Nullable String to,
      List<String> omittedBefore,
      List<String> omittedAfter) {
    boolean masked = !omittedBefore.isEmpty() || !omittedAfter.isEmpty();
    String change;
    if (Objects.equals(from, to)) {
      change = masked ? "changed (masked)" : "changed";
    } else if (field.equals("image") && from != null && to != null) {
      change = images(from, to);
    } else {
      boolean alsoMasked =
          !omittedBefore.isEmpty()
              && !omittedAfter.isEmpty()
              && !omittedBefore.equals(omittedAfter);
      change = Excerpts.arrow(from, to) + (alsoMasked ? " (the masked part changed too)" : "");
    }
    How how = from == null ? How.ADDED : to == null ? How.REMOVED : How.CHANGED;
    String name = key.isEmpty() ? field : field + " " + Excerpts.name(key);
    return new Difference(field, key, how, from, to, masked, name + " " + change);
  }

  /** Describes an image change. Shows the digest only if the rest of the name is unchanged. */
  private static String images(String from, String to) {
    for (int digits : new int[] {-DIGEST.length(), DIGITS}) {
      if (!cut(from, digits).equals(cut(to, digits))) {
        return Excerpts.arrow(cut(from, digits), cut(to, digits));
      }
    }
    return Excerpts.arrow(from, to);
  }

  private static String cut(String image, int digits) {
    int at = image.indexOf(DIGEST);
    return at < 0
        ? image
        : image.substring(0, Math.min(image.length(), at + DIGEST.length() + digits));
  }
}
