package io.skep.agent.copy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * Maps the user and group IDs of a volume copy's sender to those of its receiver, whose Docker
 * Engine may have another userns-remap. Each function returns -1 for an ID without a counterpart.
 */
public record IdMapping(LongUnaryOperator users, LongUnaryOperator groups) {
  public static final IdMapping IDENTITY = new IdMapping(id -> id, id -> id);

  private static final int ACL_USER = 2;
  private static final int ACL_GROUP = 8;
  private static final int XATTR_CAPS_SZ_3 = 24;
  private static final int CAP_REVISION_OFFSET = 3;

  long user(long id) throws FileException {
    return requireMapped("user", id, users.applyAsLong(id));
  }

  long group(long id) throws FileException {
    return requireMapped("group", id, groups.applyAsLong(id));
  }

  private static long requireMapped(String kind, long id, long mapped) throws FileException {
    if (mapped < 0) {
      throw new FileException(
          "the %s %d has no counterpart on the other node, whose engine has another userns-remap"
              .formatted(kind, id));
    }
    return mapped;
  }

  /** Maps the IDs in an ACL or capability attribute to the receiver's. May modify the array. */
  byte[] mapAttribute(String name, byte[] value) throws FileException {
    ByteBuffer fields = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
    if (name.startsWith(Attributes.ACL_PREFIX)) {
      // A 4-byte version, then entries of a 2-byte tag, 2 bytes of permissions and a 4-byte ID.
      for (int offset = 4; offset + 8 <= value.length; offset += 8) {
        int tag = fields.getShort(offset);
        if (tag == ACL_USER || tag == ACL_GROUP) {
          long id = Integer.toUnsignedLong(fields.getInt(offset + 4));
          fields.putInt(offset + 4, (int) (tag == ACL_USER ? user(id) : group(id)));
        }
      }
    } else if (name.equals("security.capability") && value.length == XATTR_CAPS_SZ_3) {
      int offset = XATTR_CAPS_SZ_3 - Integer.BYTES;
      long rootId = user(Integer.toUnsignedLong(fields.getInt(offset)));
      fields.putInt(offset, (int) rootId);
      if (rootId == 0) {
        // The kernel returns capabilities whose root ID is 0 as revision 2, without that ID.
        value[CAP_REVISION_OFFSET] = 2; // VFS_CAP_REVISION_2
        return Arrays.copyOf(value, offset);
      }
    }
    return value;
  }
}
