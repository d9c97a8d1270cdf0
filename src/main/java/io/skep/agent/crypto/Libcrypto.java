package io.skep.agent.crypto;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Bindings to the host's OpenSSL. The JDK uses the CPU's AES and SHA instructions only in code from
 * its optimizing compiler (C2), which the daemon turns off on small hosts.
 *
 * <p>The functions access Java arrays in place and block the garbage collector while they run, so
 * callers pass at most {@link #MAX_BYTES_PER_CALL} bytes at a time.
 */
final class Libcrypto {
  static final int MAX_BYTES_PER_CALL = 256 << 10;

  private static final Optional<SymbolLookup> LIBRARY = load();

  private Libcrypto() {}

  static boolean isPresent() {
    return LIBRARY.isPresent();
  }

  /** OpenSSL's EVP functions, linked on first use. */
  static final class Evp {
    static final MethodHandle AES_256_GCM = link("EVP_aes_256_gcm", "p");
    static final MethodHandle CIPHER_NEW = link("EVP_CIPHER_CTX_new", "p");
    static final MethodHandle CIPHER_FREE = link("EVP_CIPHER_CTX_free", "vp");
    static final MethodHandle CIPHER_INIT = link("EVP_CipherInit_ex", "ipppppi");
    static final MethodHandle CIPHER_UPDATE = link("EVP_CipherUpdate", "ippppi");
    static final MethodHandle CIPHER_FINAL = link("EVP_CipherFinal_ex", "ippp");
    static final MethodHandle CIPHER_CONTROL = link("EVP_CIPHER_CTX_ctrl", "ipiip");
    static final MethodHandle SHA_256 = link("EVP_sha256", "p");
    static final MethodHandle DIGEST_NEW = link("EVP_MD_CTX_new", "p");
    static final MethodHandle DIGEST_FREE = link("EVP_MD_CTX_free", "vp");
    static final MethodHandle DIGEST_INIT = link("EVP_DigestInit_ex", "ippp");
    static final MethodHandle DIGEST_UPDATE = link("EVP_DigestUpdate", "ippl");
    static final MethodHandle DIGEST_FINAL = link("EVP_DigestFinal_ex", "ippp");

    private Evp() {}
  }

  /** Throws unless the result is 1, OpenSSL's code for success. */
  static void check(int result) {
    if (result != 1) {
      throw new IllegalStateException("libcrypto has failed with " + result);
    }
  }

  static RuntimeException unchecked(Throwable failure) {
    return failure instanceof RuntimeException runtime
        ? runtime
        : new IllegalStateException(failure);
  }

  static MemorySegment slice(byte[] bytes, int offset, int length) {
    return MemorySegment.ofArray(bytes).asSlice(offset, length);
  }

  /** The signature has a letter for the result and each parameter: void, int, long or pointer. */
  @SuppressWarnings("restricted")
  private static MethodHandle link(String name, String signature) {
    FunctionDescriptor function = FunctionDescriptor.ofVoid();
    for (char type : signature.substring(1).toCharArray()) {
      function =
          function.appendArgumentLayouts(
              type == 'p' ? ADDRESS : type == 'i' ? JAVA_INT : JAVA_LONG);
    }
    if (signature.charAt(0) != 'v') {
      function = function.changeReturnLayout(signature.charAt(0) == 'p' ? ADDRESS : JAVA_INT);
    }
    return Linker.nativeLinker()
        .downcallHandle(
            LIBRARY.orElseThrow().findOrThrow(name), function, Linker.Option.critical(true));
  }

  @SuppressWarnings("restricted")
  private static Optional<SymbolLookup> load() {
    for (String name : List.of("libcrypto.so.3", "libcrypto.so.1.1")) {
      try {
        return Optional.of(SymbolLookup.libraryLookup(name, Arena.global()));
      } catch (IllegalArgumentException absent) {
        LoggerFactory.getLogger(Libcrypto.class).debug("this host has no {}", name);
      }
    }
    LoggerFactory.getLogger(Libcrypto.class)
        .warn("this host has no libcrypto of OpenSSL, so transfers between nodes may be slow");
    return Optional.empty();
  }
}
