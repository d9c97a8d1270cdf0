package io.skep.journal.cassandra;

import io.skep.journal.EventUnreadableException;
import io.skep.journal.PayloadCipher;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encrypts a known text with the swarm's key, so that managers can recognize their keyspace. */
record KeyCheck(PayloadCipher cipher) {
  private static final String PLACE = "skep#key-check";
  private static final byte[] TEXT = "skep".getBytes(StandardCharsets.US_ASCII);

  byte[] create() {
    return cipher.seal(TEXT, PLACE);
  }

  /** Whether the bytes were produced by {@link #create} with the same key. */
  boolean isOfThisKey(byte[] check) {
    try {
      return Arrays.equals(cipher.open(check, PLACE), TEXT);
    } catch (EventUnreadableException anotherKey) {
      return false;
    }
  }
}
