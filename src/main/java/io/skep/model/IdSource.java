package io.skep.model;

import java.math.BigInteger;
import java.util.random.RandomGenerator;

/** Generates ids in the form of SwarmKit: 25 characters of base 36, with 129 random bits. */
public final class IdSource {
  private static final int LENGTH = 25;
  private static final BigInteger RANGE = BigInteger.valueOf(36).pow(LENGTH);
  private static final int RANDOM_BYTES = 24;

  private final RandomGenerator random;

  /** The generator must be secure in production, so that IDs cannot be guessed. */
  public IdSource(RandomGenerator random) {
    this.random = random;
  }

  /** Returns the next id. Thread-safe if the random generator is. */
  public String next() {
    byte[] bytes = new byte[RANDOM_BYTES];
    random.nextBytes(bytes);
    String digits = new BigInteger(1, bytes).mod(RANGE).toString(36);
    return "0".repeat(LENGTH - digits.length()) + digits;
  }
}
