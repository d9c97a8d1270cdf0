package io.skep.audit.proof;

import io.skep.model.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** A SHA-256 hash in the Merkle tree. Leaves and nodes are hashed as in RFC 9162, section 2.1.1. */
public final class Hash {
  public static final int BYTES = 32;

  /** The root of a tree without leaves. */
  public static final Hash EMPTY = new Hash(Sha256.newDigest().digest());

  private static final byte LEAF_PREFIX = 0;
  private static final byte NODE_PREFIX = 1;

  private final byte[] bytes;

  private Hash(byte[] bytes) {
    this.bytes = bytes;
  }

  public static List<Hash> split(byte[] concatenated) {
    List<Hash> all = new ArrayList<>(concatenated.length / BYTES);
    for (int at = 0; at < concatenated.length; at += BYTES) {
      all.add(new Hash(Arrays.copyOfRange(concatenated, at, at + BYTES)));
    }
    return all;
  }

  public static Hash root(List<Hash> leaves) {
    CompactRange tree = CompactRange.empty();
    leaves.forEach(tree::append);
    return tree.root();
  }

  /** Parses 32 bytes in base64; throws {@link IllegalArgumentException} for anything else. */
  public static Hash parse(String base64) {
    byte[] bytes = Base64.getDecoder().decode(base64);
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException(
          "hash: " + bytes.length + " bytes (expected: " + BYTES + ")");
    }
    return new Hash(bytes);
  }

  public static Hash leaf(byte[] entry) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(LEAF_PREFIX);
    return new Hash(digest.digest(entry));
  }

  public static Hash ofChildren(Hash left, Hash right) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(NODE_PREFIX);
    digest.update(left.bytes);
    return new Hash(digest.digest(right.bytes));
  }

  public byte[] bytes() {
    return bytes.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Hash that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** In base64, as in the signed checkpoints of a transparency log. */
  @Override
  public String toString() {
    return new String(Base64.getEncoder().encode(bytes), StandardCharsets.US_ASCII);
  }
}
