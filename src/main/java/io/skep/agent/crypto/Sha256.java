package io.skep.agent.crypto;

import static io.skep.agent.crypto.Libcrypto.check;

import io.skep.agent.crypto.Libcrypto.Evp;
import java.lang.foreign.MemorySegment;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Computes SHA-256 hashes; reusable for one input after another. Not thread-safe. */
public sealed interface Sha256 extends AutoCloseable {
  int HASH_BYTES = 32;

  static Sha256 create() {
    return Libcrypto.isPresent() ? new OpenSslDigest() : new JdkDigest();
  }

  void update(byte[] bytes, int offset, int length);

  /** Returns the hash of the input so far, and resets for the next input. */
  byte[] digest();

  @Override
  void close();

  final class JdkDigest implements Sha256 {
    private final MessageDigest digest;

    JdkDigest() {
      try {
        digest = MessageDigest.getInstance("SHA-256");
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
      digest.update(bytes, offset, length);
    }

    @Override
    public byte[] digest() {
      return digest.digest();
    }

    @Override
    public void close() {}
  }

  final class OpenSslDigest implements Sha256 {
    private MemorySegment context;

    OpenSslDigest() {
      try {
        context = (MemorySegment) Evp.DIGEST_NEW.invokeExact();
        MemorySegment type = (MemorySegment) Evp.SHA_256.invokeExact();
        check((int) Evp.DIGEST_INIT.invokeExact(requireContext(), type, MemorySegment.NULL));
      } catch (Throwable e) {
        throw Libcrypto.unchecked(e);
      }
    }

    private MemorySegment requireContext() {
      check(context.address() == 0 ? 0 : 1); // OpenSSL returns 1 for success
      return context;
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
      try {
        for (int done = 0; done < length; done += Libcrypto.MAX_BYTES_PER_CALL) {
          int part = Math.min(length - done, Libcrypto.MAX_BYTES_PER_CALL);
          MemorySegment input = Libcrypto.slice(bytes, offset + done, part);
          check((int) Evp.DIGEST_UPDATE.invokeExact(requireContext(), input, (long) part));
        }
      } catch (Throwable e) {
        throw Libcrypto.unchecked(e);
      }
    }

    @Override
    public byte[] digest() {
      byte[] hash = new byte[HASH_BYTES];
      MemorySegment none = MemorySegment.NULL;
      try {
        check(
            (int)
                Evp.DIGEST_FINAL.invokeExact(requireContext(), MemorySegment.ofArray(hash), none));
        check((int) Evp.DIGEST_INIT.invokeExact(requireContext(), none, none));
      } catch (Throwable e) {
        throw Libcrypto.unchecked(e);
      }
      return hash;
    }

    @Override
    public void close() {
      MemorySegment freed = context;
      context = MemorySegment.NULL;
      try {
        Evp.DIGEST_FREE.invokeExact(freed);
      } catch (Throwable e) {
        throw Libcrypto.unchecked(e);
      }
    }
  }
}
