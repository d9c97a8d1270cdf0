package io.skep.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Suggests the intended name for a mistyped one. */
public final class Spelling {
  private static final int MOST_SLIPS = 2;
  private static final int LETTERS_PER_SLIP = 4;

  private Spelling() {}

  /** Returns the closest known name within two edits, or within one for a short name. */
  public static Optional<String> meant(String typed, Collection<String> known) {
    return known.stream()
        .filter(name -> Math.abs(name.length() - typed.length()) <= MOST_SLIPS)
        .filter(
            name ->
                slips(typed, name) <= Math.clamp(name.length() / LETTERS_PER_SLIP, 1, MOST_SLIPS))
        .min(Comparator.comparingInt(name -> slips(typed, name)));
  }

  /** Counts insertions, deletions, substitutions and transpositions, ignoring case. */
  private static int slips(String typed, String name) {
    char[] from = typed.toLowerCase(Locale.ROOT).toCharArray();
    char[] to = name.toLowerCase(Locale.ROOT).toCharArray();
    int[][] slips = new int[from.length + 1][to.length + 1];
    for (int i = 0; i <= from.length; i++) {
      for (int j = 0; j <= to.length; j++) {
        if (i == 0 || j == 0) {
          slips[i][j] = i + j;
          continue;
        }
        int changed = slips[i - 1][j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
        slips[i][j] = Math.min(changed, Math.min(slips[i - 1][j], slips[i][j - 1]) + 1);
        if (i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1]) {
          slips[i][j] = Math.min(slips[i][j], slips[i - 2][j - 2] + 1);
        }
      }
    }
    return slips[from.length][to.length];
  }
}
