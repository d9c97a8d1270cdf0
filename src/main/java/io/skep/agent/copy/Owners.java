package io.skep.agent.copy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * Maps the user and group IDs of a copy's sender to those of its receiver, whose Docker Engine may
 * have another userns-remap. Each function returns -1 for an ID without a counterpart.
 */
public record Owners(LongUnaryOperator users, LongUnaryOperator groups) {
  /** The identity mapping, for hosts whose containers use the same IDs. */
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

  /** Maps the IDs in an ACL or capability attribute to the receiver's. May modify the array. */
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
        // The kernel returns capabilities whose root ID is 0 as revision 2, without that ID.
        value[CAPABILITY_REVISION] = 2;
        return Arrays.copyOf(value, at);
      }
    }
    return value;
  }
}
