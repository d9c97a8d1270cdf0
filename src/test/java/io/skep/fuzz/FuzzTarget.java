package io.skep.fuzz;

import java.util.List;

/**
 * A parser, with the laws that it must keep for every input; see docs/dev/fuzzing.md. Jazzer and
 * the fast tests run the same targets.
 */
public interface FuzzTarget {
  /** Valid inputs, from which the others are derived. */
  List<byte[]> seeds() throws Exception;

  /** Pieces that mean something to the parser, one character for each byte. */
  List<String> words();

  /**
   * Parses an input and checks the laws. Catches only the error that the parser declares, so
   * whatever is thrown is a finding.
   *
   * @return whether the parser has accepted the input
   */
  boolean accepts(byte[] input) throws Exception;

  /** How many derived inputs the fast tests try. */
  default int rounds() {
    return 2_000;
  }

  /** How many bytes {@link #accepts} may allocate for an input of this length, garbage included. */
  default long allocation(int length) {
    return (8L << 20) + 2_048L * length;
  }
}
