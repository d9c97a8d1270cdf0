package io.skep.ca;

import io.skep.model.Sha256;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Gatherers;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Derives a key for every possible name. Each key can be destroyed without affecting the others.
 *
 * <p>The keys are the leaves of a binary tree of depth 64. The keys of a node's two children are
 * derived from the node's own key, but not the other way round. At first only the root is stored.
 * To destroy a leaf, its nearest stored ancestor is replaced by the siblings of all nodes on the
 * path from there to the leaf. So the stored nodes still give every other key, but not the
 * destroyed one. This is the puncturable pseudo-random function built from the tree of Goldreich,
 * Goldwasser and Micali, as described by Boneh and Waters, Kiayias and others. Each destroyed name
 * adds at most 64 stored nodes, about 2.6 KB.
 *
 * <p>Not thread-safe.
 */
final class KeyTree {
  private static final int DEPTH = 64;
  private static final int KEY_BYTES = 32;
  private static final int NODE_BYTES = 1 + Long.BYTES + KEY_BYTES;
  private static final byte LEAF_KEY_LABEL = 2; // 0 and 1 derive a node's children

  /** The position of a tree node: its depth, and the path from the root in the highest bits. */
  private record Position(int depth, long path) {

    static Position ancestorOf(long leaf, int depth) {
      return new Position(depth, depth == 0 ? 0 : leaf >>> (DEPTH - depth) << (DEPTH - depth));
    }
  }

  private final Map<Position, byte[]> storedNodes = new HashMap<>();

  private KeyTree() {}

  static KeyTree create(SecureRandom random) {
    byte[] root = new byte[KEY_BYTES];
    random.nextBytes(root);
    KeyTree tree = new KeyTree();
    tree.storedNodes.put(Position.ancestorOf(0, 0), root);
    return tree;
  }

  /** Reads what {@link #toBytes} wrote; else throws {@link IllegalArgumentException}. */
  static KeyTree of(byte[] bytes) {
    if (bytes.length == 0 || bytes.length % NODE_BYTES != 0) {
      throw new IllegalArgumentException(
          "a key tree of %d bytes (expected: a multiple of %d)"
              .formatted(bytes.length, NODE_BYTES));
    }
    KeyTree tree = new KeyTree();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (in.hasRemaining()) {
      Position position = new Position(in.get(), in.getLong());
      byte[] key = new byte[KEY_BYTES];
      in.get(key);
      tree.storedNodes.put(position, key);
    }
    return tree;
  }

  /** Serializes all stored nodes. They give access to every key that is not destroyed. */
  byte[] toBytes() {
    return bytes(storedNodes.entrySet());
  }

  /** Returns {@link #toBytes} as base64 chunks. A full chunk (300 nodes) needs no padding. */
  Iterator<byte[]> toBase64() {
    return storedNodes.entrySet().stream()
        .gather(Gatherers.windowFixed(300))
        .map(nodes -> Base64.getEncoder().encode(bytes(nodes)))
        .iterator();
  }

  private static byte[] bytes(Collection<Map.Entry<Position, byte[]>> nodes) {
    ByteBuffer out = ByteBuffer.allocate(nodes.size() * NODE_BYTES);
    for (Map.Entry<Position, byte[]> node : nodes) {
      out.put((byte) node.getKey().depth()).putLong(node.getKey().path()).put(node.getValue());
    }
    return out.array();
  }

  /** The key of a name; empty if it was destroyed. */
  Optional<byte[]> key(String name) {
    long leaf = leaf(name);
    Position ancestor = storedAncestor(leaf);
    if (ancestor == null) {
      return Optional.empty();
    }
    byte[] key = storedKey(ancestor);
    for (int depth = ancestor.depth(); depth < DEPTH; depth++) {
      key = derive(key, bit(leaf, depth));
    }
    return Optional.of(derive(key, LEAF_KEY_LABEL));
  }

  /** Destroys the key of a name; returns false if it was already destroyed. */
  boolean destroy(String name) {
    long leaf = leaf(name);
    Position ancestor = storedAncestor(leaf);
    if (ancestor == null) {
      return false;
    }
    byte[] key = storedKey(ancestor);
    storedNodes.remove(ancestor);
    for (int depth = ancestor.depth(); depth < DEPTH; depth++) {
      byte direction = bit(leaf, depth);
      long sibling = leaf ^ 1L << (DEPTH - 1 - depth);
      storedNodes.put(Position.ancestorOf(sibling, depth + 1), derive(key, (byte) (1 - direction)));
      byte[] next = derive(key, direction);
      Arrays.fill(key, (byte) 0);
      key = next;
    }
    Arrays.fill(key, (byte) 0);
    return true;
  }

  private byte[] storedKey(Position position) {
    return Objects.requireNonNull(storedNodes.get(position), "a node that is kept");
  }

  private @Nullable Position storedAncestor(long leaf) {
    for (int depth = DEPTH; depth >= 0; depth--) {
      Position position = Position.ancestorOf(leaf, depth);
      if (storedNodes.containsKey(position)) {
        return position;
      }
    }
    return null;
  }

  private static byte bit(long leaf, int depth) {
    return (byte) (leaf >>> (DEPTH - 1 - depth) & 1);
  }

  private static long leaf(String name) {
    return ByteBuffer.wrap(Sha256.of(name)).getLong();
  }

  private static byte[] derive(byte[] key, byte direction) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(new byte[] {direction});
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HmacSHA256 is not available in this JDK", e);
    }
  }
}
