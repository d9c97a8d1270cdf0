package io.skep.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Suggests the intended name for a mistyped one. */
public final class Spelling {
  private static final int MAX_EDITS = 2;
  private static final int LETTERS_PER_EDIT = 4;

  private Spelling() {}

  /** Returns the closest known name within two edits, or within one for a short name. */
  public static Optional<String> suggest(String typed, Collection<String> known) {
    return known.stream()
        .filter(name -> Math.abs(name.length() - typed.length()) <= MAX_EDITS)
        .filter(
            name ->
                editDistance(typed, name)
                    <= Math.clamp(name.length() / LETTERS_PER_EDIT, 1, MAX_EDITS))
        .min(Comparator.comparingInt(name -> editDistance(typed, name)));
  }

  /** Counts insertions, deletions, substitutions and transpositions, ignoring case. */
  private static int editDistance(String typed, String name) {
    char[] from = typed.toLowerCase(Locale.ROOT).toCharArray();
    char[] to = name.toLowerCase(Locale.ROOT).toCharArray();
    int[][] distance = new int[from.length + 1][to.length + 1];
    for (int i = 0; i <= from.length; i++) {
      for (int j = 0; j <= to.length; j++) {
        if (i == 0 || j == 0) {
          distance[i][j] = i + j;
          continue;
        }
        int substitution = distance[i - 1][j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
        distance[i][j] =
            Math.min(substitution, Math.min(distance[i - 1][j], distance[i][j - 1]) + 1);
        if (i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1]) {
          distance[i][j] = Math.min(distance[i][j], distance[i - 2][j - 2] + 1);
        }
      }
    }
    return distance[from.length][to.length];
  }
}
