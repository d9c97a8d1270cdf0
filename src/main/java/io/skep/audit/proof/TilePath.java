package io.skep.audit.proof;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a tile within one level of a Merkle tree, as in C2SP {@code tlog-tiles}. A tile
 * has the hashes of {@code width} subtrees of equal height: 256, or fewer at the tree's right edge.
 */
public record TilePath(long index, int width) {
  /** How many levels of the binary tree a tile spans. */
  public static final int HEIGHT = 8;

  public static final int FULL_WIDTH = 1 << HEIGHT;

  private static final Pattern PATH =
      Pattern.compile("((?:x\\d{3}/){0,4}\\d{3})(?:\\.p/([1-9]\\d{0,2}))?");

  public TilePath {
    if (index < 0 || width < 1 || width > FULL_WIDTH) {
      throw new IllegalArgumentException(
          "tile: " + index + " of width " + width + " (expected: 1 to " + FULL_WIDTH + ")");
    }
  }

  /** Parses the end of a tile's URL path, such as {@code x001/234.p/17}; throws if malformed. */
  public static TilePath parse(String path) {
    Matcher parts = PATH.matcher(path);
    if (parts.matches()) {
      TilePath parsed =
          new TilePath(
              Long.parseLong(parts.group(1).replaceAll("[x/]", "")),
              parts.group(2) == null ? FULL_WIDTH : Integer.parseInt(parts.group(2)));
      if (parsed.toString().equals(path)) {
        return parsed;
      }
    }
    throw new IllegalArgumentException(
        "tile: " + path + " (expected: such as 000, x001/234 or x001/234.p/17)");
  }

  /** Returns the tile that contains a given hash of a level. */
  public static TilePath containing(long hashIndex, long hashesInLevel) {
    long index = hashIndex / FULL_WIDTH;
    return new TilePath(index, (int) Math.min(FULL_WIDTH, hashesInLevel - index * FULL_WIDTH));
  }

  @Override
  public String toString() {
    StringBuilder path = new StringBuilder("%03d".formatted(index % 1000));
    for (long rest = index / 1000; rest > 0; rest /= 1000) {
      path.insert(0, "x%03d/".formatted(rest % 1000));
    }
    return width == FULL_WIDTH ? path.toString() : path + ".p/" + width;
  }
}
