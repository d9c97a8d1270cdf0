package io.skep.model.constraint;

import io.skep.model.input.AddressText;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A placement constraint: {@code KEY == VALUE} if {@code equal}, else {@code KEY != VALUE}.
 *
 * <p>Values are compared case-insensitively, keys of labels case-sensitively. An unknown key never
 * matches, with either operator. Grammar and error messages are those of SwarmKit.
 */
public record Constraint(String key, boolean equal, String value) {
  private static final Pattern KEY = Pattern.compile("(?i)[a-z_][a-z0-9\\-_.]+");
  private static final Pattern VALUE = Pattern.compile("(?i)[a-z0-9:\\-_\\s.*()?+\\[\\]\\\\^$|/]+");
  private static final String NODE_LABEL = "node.labels.";
  private static final String ENGINE_LABEL = "engine.labels.";

  /** Parses a constraint. Throws {@link IllegalArgumentException} with Swarm's message. */
  public static Constraint parse(String text) {
    boolean equal = text.contains("==");
    String operator = equal ? "==" : "!=";
    int at = text.indexOf(operator);
    if (at < 0) {
      throw new IllegalArgumentException("constraint expected one operator from ==, !=");
    }
    String key = text.substring(0, at).strip();
    if (!KEY.matcher(key).matches()) {
      throw new IllegalArgumentException("key '" + key + "' is invalid");
    }
    String value = text.substring(at + operator.length()).strip();
    if (!VALUE.matcher(value).matches()) {
      throw new IllegalArgumentException("value '" + value + "' is invalid");
    }
    return new Constraint(key, equal, value);
  }

  /** Parses a stored constraint without throwing; an invalid one matches no node. */
  public static Constraint parseLenient(String text) {
    try {
      return parse(text);
    } catch (IllegalArgumentException unreadable) {
      return new Constraint("unreadable", true, text);
    }
  }

  public static List<Constraint> parseAll(@Nullable List<String> texts) {
    return texts == null ? List.of() : texts.stream().map(Constraint::parse).toList();
  }

  public boolean matches(ConstrainedNode node) {
    if (isKey("node.id")) {
      return matchesValue(node.id());
    } else if (isKey("node.hostname")) {
      return matchesValue(node.hostname());
    } else if (isKey("node.ip")) {
      return matchesAddress(node.address());
    } else if (isKey("node.role")) {
      return matchesValue(node.role());
    } else if (isKey("node.platform.os")) {
      return matchesValue(node.os());
    } else if (isKey("node.platform.arch")) {
      return matchesValue(node.architecture());
    }
    return matchesLabel(node);
  }

  private boolean isKey(String name) {
    return key.equalsIgnoreCase(name);
  }

  private boolean matchesLabel(ConstrainedNode node) {
    if (keyHasPrefix(NODE_LABEL)) {
      return matchesValue(node.labels().getOrDefault(key.substring(NODE_LABEL.length()), ""));
    }
    if (keyHasPrefix(ENGINE_LABEL)) {
      return matchesValue(
          node.engineLabels().getOrDefault(key.substring(ENGINE_LABEL.length()), ""));
    }
    return false;
  }

  private boolean keyHasPrefix(String prefix) {
    return key.length() > prefix.length() && key.regionMatches(true, 0, prefix, 0, prefix.length());
  }

  private boolean matchesValue(String actual) {
    return value.equalsIgnoreCase(actual) == equal;
  }

  private boolean matchesAddress(String address) {
    int slash = value.indexOf('/');
    Optional<byte[]> expected = addressBytes(slash < 0 ? value : value.substring(0, slash));
    if (expected.isEmpty()) {
      return false;
    }
    int bits =
        slash < 0
            ? expected.get().length * Byte.SIZE
            : parsePrefixLength(value.substring(slash + 1));
    if (bits < 0 || bits > expected.get().length * Byte.SIZE) {
      return false;
    }
    Optional<byte[]> actual = addressBytes(address);
    return (actual.isPresent() && samePrefix(expected.get(), actual.get(), bits)) == equal;
  }

  private static Optional<byte[]> addressBytes(String literal) {
    return AddressText.parse(literal).map(InetAddress::getAddress);
  }

  private static int parsePrefixLength(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException notANumber) {
      return -1;
    }
  }

  private static boolean samePrefix(byte[] a, byte[] b, int bits) {
    if (a.length != b.length) {
      return false;
    }
    for (int bit = 0; bit < bits; bit++) {
      int mask = 0x80 >> (bit % Byte.SIZE);
      if ((a[bit / Byte.SIZE] & mask) != (b[bit / Byte.SIZE] & mask)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public String toString() {
    return key + (equal ? "==" : "!=") + value;
  }
}
