package io.skep.agent.copy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The metadata of an inode that is copied to another host along with its content. The mode has the
 * file type and permissions; the extended attributes have their values in hexadecimal.
 */
record Attributes(
    int mode,
    long user,
    long group,
    Instant accessed,
    Instant modified,
    Map<String, String> extended) {
  static final String ACL_PREFIX = "system.posix_acl_";

  private static final int MAX_XATTR_BYTES = 8 << 20;
  private static final List<String> COPIED_PREFIXES =
      List.of("user.", "trusted.", "security.", ACL_PREFIX);

  /** Not copied: each host's kernel sets them. SGI_ACL_* is the raw duplicate of an ACL on XFS. */
  private static final Set<String> HOST_SPECIFIC =
      Set.of(
          "security.selinux",
          "security.evm",
          "security.ima",
          "trusted.SGI_ACL_FILE",
          "trusted.SGI_ACL_DEFAULT");

  /** Reads an inode's attributes, with user and group IDs mapped to those of the receiving host. */
  static Attributes of(Inode inode, FileStatus status, IdMapping idMapping) throws FileException {
    Map<String, String> extended = readExtended(inode, idMapping);
    String acl = extended.get(ACL_PREFIX + "access");
    return new Attributes(
        acl == null ? status.mode() : modeFromAcl(status.mode(), HexFormat.of().parseHex(acl)),
        idMapping.user(status.user()),
        idMapping.group(status.group()),
        status.accessed(),
        status.modified(),
        extended);
  }

  private static Map<String, String> readExtended(Inode inode, IdMapping idMapping)
      throws FileException {
    Map<String, String> all = new TreeMap<>();
    long bytes = 0;
    for (String name : inode.xattrNames()) {
      boolean isCopied =
          COPIED_PREFIXES.stream().anyMatch(name::startsWith) && !HOST_SPECIFIC.contains(name);
      byte[] value = isCopied ? inode.xattrOrNull(name) : null;
      if (value != null) {
        bytes += name.length() + value.length;
        if (bytes > MAX_XATTR_BYTES) {
          throw new FileException("its extended attributes are larger than 8 MiB");
        }
        all.put(name, HexFormat.of().formatHex(idMapping.mapAttribute(name, value)));
      }
    }
    return all;
  }

  /**
   * Returns the mode with the permission bits of the ACL. The kernel keeps mode and ACL consistent,
   * but they were read one after the other, and an inconsistent pair could not be set on the copy.
   */
  private static int modeFromAcl(int mode, byte[] acl) {
    int result = mode;
    for (int offset = 4; offset + 8 <= acl.length; offset += 8) { // header, then 8 per entry
      int shift =
          switch (acl[offset]) {
            case 0x01 -> 6; // ACL_USER_OBJ
            case 0x04, 0x10 -> 3; // ACL_GROUP_OBJ, overridden by a later ACL_MASK
            case 0x20 -> 0; // ACL_OTHER
            default -> -1;
          };
      result = shift < 0 ? result : (result & ~(7 << shift)) | (acl[offset + 2] << shift);
    }
    return result;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeShort(mode);
    out.writeInt((int) user);
    out.writeInt((int) group);
    Wire.writeTime(out, accessed);
    Wire.writeTime(out, modified);
    out.writeShort(extended.size());
    for (Map.Entry<String, String> each : extended.entrySet()) {
      Wire.writeText(out, each.getKey());
      out.writeInt(each.getValue().length() / 2);
      out.write(HexFormat.of().parseHex(each.getValue()));
    }
  }

  static Attributes read(DataInputStream in) throws IOException {
    int mode = in.readUnsignedShort();
    long user = Integer.toUnsignedLong(in.readInt());
    long group = Integer.toUnsignedLong(in.readInt());
    Instant accessed = Wire.readTime(in);
    Instant modified = Wire.readTime(in);
    Map<String, String> extended = new TreeMap<>();
    int remaining = MAX_XATTR_BYTES;
    for (int count = in.readUnsignedShort(); count > 0; count--) {
      String name = Wire.readText(in);
      remaining -= name.length();
      byte[] value = Wire.readBytes(in, in.readInt(), Math.min(remaining, Syscalls.BUFFER_BYTES));
      remaining -= value.length;
      extended.put(name, HexFormat.of().formatHex(value));
    }
    extended.keySet().removeAll(HOST_SPECIFIC); // Skep 0.4 also sends XFS's raw ACLs.
    return new Attributes(mode, user, group, accessed, modified, extended);
  }

  /**
   * Sets these attributes on an inode, and verifies them. The order matters: a change of owner
   * clears capabilities and the setuid bit, and an ACL changes the permissions.
   */
  void applyTo(Inode inode, FileStatus current) throws FileException {
    boolean ownerDiffers = current.user() != user || current.group() != group;
    if (ownerDiffers) {
      inode.setOwner(user, group);
    }
    Map<String, String> existing = readExtended(inode, IdMapping.IDENTITY);
    boolean extendedDiffers = !existing.equals(extended);
    if (extendedDiffers) {
      replaceExtended(inode, existing);
    }
    if (current.type() != FileStatus.S_IFLNK
        && (ownerDiffers || extendedDiffers || current.mode() != mode)) {
      inode.setPermissions(mode & FileStatus.ALLPERMS);
    }
    inode.setTimes(accessed, modified);
    String mismatch =
        difference(
            inode.status(), extendedDiffers ? readExtended(inode, IdMapping.IDENTITY) : existing);
    if (!mismatch.isEmpty()) {
      throw new FileException("this file system cannot store its " + mismatch);
    }
  }

  /** Whether the inode has these attributes, ignoring the access time. */
  boolean matches(Inode inode, FileStatus current) throws FileException {
    return difference(current, readExtended(inode, IdMapping.IDENTITY)).isEmpty();
  }

  private void replaceExtended(Inode inode, Map<String, String> existing) throws FileException {
    for (Map.Entry<String, String> each : existing.entrySet()) {
      if (!each.getValue().equals(extended.get(each.getKey()))) {
        inode.removeXattr(each.getKey());
      }
    }
    for (Map.Entry<String, String> each : extended.entrySet()) {
      try {
        inode.setXattr(each.getKey(), HexFormat.of().parseHex(each.getValue()));
      } catch (FileException e) {
        String name = FileException.displayName(each.getKey());
        throw new FileException(
            "this file system cannot store its attribute " + name + ": " + e.getMessage());
      }
    }
  }

  /** Describes the first attribute in which an inode differs; empty if none does. */
  private String difference(FileStatus current, Map<String, String> actualExtended) {
    if (current.user() != user || current.group() != group) {
      return "owner %d:%d (found: %d:%d)".formatted(user, group, current.user(), current.group());
    }
    if (current.mode() != mode) {
      return "mode %o (found: %o)".formatted(mode, current.mode());
    }
    if (!current.modified().equals(modified)) {
      return "time %s (found: %s)".formatted(modified, current.modified());
    }
    return actualExtended.equals(extended) ? "" : "extended attributes";
  }
}
