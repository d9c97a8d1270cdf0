package io.skep.agent.copy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * Which of the receiver's users and groups stand for the sender's. Each function returns -1 for an
 * id that the receiver has none for.
 */
public record Owners(LongUnaryOperator users, LongUnaryOperator groups) {
  /** For hosts whose containers have the same ids. */
  public static final Owners SAME = new Owners(id -> id, id -> id);

  private static final int ACL_USER = 2;
  private static final int ACL_GROUP = 8;
  private static final int CAPABILITY_WITH_ROOT = 24;
  private static final int CAPABILITY_REVISION = 3;

  long user(long id) throws FileException {
    return known("user", id, users.applyAsLong(id));
  }

  long group(long id) throws FileException {
    return known("group", id, groups.applyAsLong(id));
  }

  private static long known(String kind, long id, long there) throws FileException {
    if (there < 0) {
      throw new FileException(
          "the %s %d has no counterpart on the other node, whose engine has another userns-remap"
              .formatted(kind, id));
    }
    return there;
  }

  /** Returns an extended attribute with the receiver's ids, if it has any. May change the value. */
  byte[] translated(String name, byte[] value) throws FileException {
    ByteBuffer fields = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
    if (name.startsWith(Attributes.ACL)) {
      for (int at = 4; at + 8 <= value.length; at += 8) {
        int tag = fields.getShort(at);
        if (tag == ACL_USER || tag == ACL_GROUP) {
          long id = Integer.toUnsignedLong(fields.getInt(at + 4));
          fields.putInt(at + 4, (int) (tag == ACL_USER ? user(id) : group(id)));
        }
      }
    } else if (name.equals("security.capability") && value.length == CAPABILITY_WITH_ROOT) {
      int at = CAPABILITY_WITH_ROOT - Integer.BYTES;
      long root = user(Integer.toUnsignedLong(fields.getInt(at)));
      fields.putInt(at, (int) root);
      if (root == 0) {
        // The kernel shows the capabilities of the host's own root in the older form.
        value[CAPABILITY_REVISION] = 2;
        return Arrays.copyOf(value, at);
      }
    }
    return value;
  }
}
