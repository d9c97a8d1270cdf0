package io.skep.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Random;

/** Derives inputs from seeds without looking at coverage, so that each run tries the same ones. */
final class Mutator {
  /** What breaks parsers of any kind: numbers at the edges of types, and odd bytes. */
  static final List<String> COMMON_WORDS =
      List.of(
          "0",
          "-1",
          "2147483648",
          "99999999999999999",
          "9223372036854775807",
          "99999999999999999999",
          "1e999",
          "null",
          "\0",
          "\r",
          "\n",
          "\t",
          " ",
          "\u0085",
          "\u007f\u00ff\u00ff\u00ff",
          "\u00ff\u00ff\u00ff\u00ff");

  private static final int[] REPETITIONS = {2, 3, 30, 101, 1_001, 9_999};

  private final Random random;
  private final List<byte[]> seeds;
  private final List<String> words;

  Mutator(long seed, List<byte[]> seeds, List<String> words) {
    this.random = new Random(seed);
    this.seeds = seeds;
    this.words = words;
  }

  /** Returns a seed with one to three changes. */
  byte[] next() {
    StringBuilder input = new StringBuilder(anySeed());
    for (int left = random.nextInt(3); left >= 0; left--) {
      change(input);
    }
    return input.toString().getBytes(ISO_8859_1);
  }

  private void change(StringBuilder input) {
    int from = random.nextInt(input.length() + 1);
    int to = Math.min(input.length(), from + 1 + random.nextInt(8));
    switch (random.nextInt(10)) {
      case 0 -> input.replace(from, from + 1, Character.toString(random.nextInt(256)));
      case 1 -> input.delete(from, to);
      case 2 -> input.setLength(from);
      case 3, 4 -> input.insert(from, anyWord());
      case 5 -> input.replace(from, to, anyWord());
      case 6, 7 -> replaceToken(input, from);
      case 8 -> {
        String other = anySeed();
        input.replace(from, input.length(), other.substring(random.nextInt(other.length() + 1)));
      }
      default -> {
        int count = REPETITIONS[random.nextInt(REPETITIONS.length)];
        String piece = random.nextBoolean() ? input.substring(from, to) : anyWord();
        input.insert(from, "<<" + count + "*" + piece + ">>");
      }
    }
  }

  /** Replaces a whole name or number, which leaves the syntax around it intact. */
  private void replaceToken(StringBuilder input, int within) {
    int from = within;
    int to = within;
    while (from > 0 && Character.isLetterOrDigit(input.charAt(from - 1))) {
      from--;
    }
    while (to < input.length() && Character.isLetterOrDigit(input.charAt(to))) {
      to++;
    }
    input.replace(from, to, anyWord());
  }

  private String anySeed() {
    return new String(seeds.get(random.nextInt(seeds.size())), ISO_8859_1);
  }

  private String anyWord() {
    List<String> some = random.nextBoolean() ? words : COMMON_WORDS;
    return some.get(random.nextInt(some.size()));
  }
}
