package io.skep.journal.cassandra;

import io.skep.journal.EventUnreadableException;
import io.skep.journal.PayloadCipher;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encrypts a known text with the swarm's key, so that managers can recognize their keyspace. */
record KeyCheck(PayloadCipher cipher) {
  private static final String ASSOCIATED_DATA = "skep#key-check";
  private static final byte[] TEXT = "skep".getBytes(StandardCharsets.US_ASCII);

  byte[] create() {
    return cipher.seal(TEXT, ASSOCIATED_DATA);
  }

  /** Whether the bytes were produced by {@link #create} with the same key. */
  boolean matches(byte[] check) {
    try {
      return Arrays.equals(cipher.open(check, ASSOCIATED_DATA), TEXT);
    } catch (EventUnreadableException anotherKey) {
      return false;
    }
  }
}
