package io.skep.audit.difference;

import io.skep.audit.difference.Difference.How;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Describes the change of a single value, in which credentials may be masked. */
final class ValueChanges {
  private static final String DIGEST_PREFIX = "@sha256:";
  private static final int SHORT_DIGEST_LENGTH = 12;

  private ValueChanges() {}

  /** Compares two masked values. The two lists hold the parts that masking has hidden in each. */
  static Difference difference(
      String field,
      String key,
      @Nullable String from,
      @Nullable String to,
      List<String> hiddenBefore,
      List<String> hiddenAfter) {
    boolean masked = !hiddenBefore.isEmpty() || !hiddenAfter.isEmpty();
    String change;
    if (Objects.equals(from, to)) {
      change = masked ? "changed (masked)" : "changed";
    } else if (field.equals("image") && from != null && to != null) {
      change = imageChange(from, to);
    } else {
      boolean hiddenPartChanged =
          !hiddenBefore.isEmpty() && !hiddenAfter.isEmpty() && !hiddenBefore.equals(hiddenAfter);
      change =
          Excerpts.change(from, to) + (hiddenPartChanged ? " (the masked part changed too)" : "");
    }
    How how = from == null ? How.ADDED : to == null ? How.REMOVED : How.CHANGED;
    String name = key.isEmpty() ? field : field + " " + Excerpts.name(key);
    return new Difference(field, key, how, from, to, masked, name + " " + change);
  }

  /** Describes an image change. Shows the digest only if the rest of the name is unchanged. */
  private static String imageChange(String from, String to) {
    // The negative length cuts off the whole digest, including its prefix.
    for (int digits : new int[] {-DIGEST_PREFIX.length(), SHORT_DIGEST_LENGTH}) {
      if (!truncateDigest(from, digits).equals(truncateDigest(to, digits))) {
        return Excerpts.change(truncateDigest(from, digits), truncateDigest(to, digits));
      }
    }
    return Excerpts.change(from, to);
  }

  private static String truncateDigest(String image, int digits) {
    int at = image.indexOf(DIGEST_PREFIX);
    return at < 0
        ? image
        : image.substring(0, Math.min(image.length(), at + DIGEST_PREFIX.length() + digits));
  }
}
