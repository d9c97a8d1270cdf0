package io.skep.journal;

/** The key that encrypts event payloads. All managers share it, to read each other's events. */
public final class PayloadKey {
  public static final int BYTES = 32;

  private final byte[] bytes;

  private PayloadKey(byte[] bytes) {
    this.bytes = bytes;
  }

  public static PayloadKey of(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException(
          "payload key: " + bytes.length + " bytes (expected: " + BYTES + ")");
    }
    return new PayloadKey(bytes.clone());
  }

  public byte[] bytes() {
    return bytes.clone();
  }

  @Override
  public String toString() {
    return "PayloadKey[not shown]";
  }
}
