package io.skep.ca;

import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collection;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the payload of each secret and config with a separate key, which can be destroyed.
 *
 * <p>The keys are not part of the event log. Each manager keeps them in a file of its data
 * directory, encrypted with the swarm's {@link SecretCipher}. A manager destroys a key when it
 * reads the event that removed the object. After a crash it reads that event again, because it
 * stores no checkpoint of its state before the key is destroyed. Thread-safe.
 */
public final class PayloadKeys {
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private final Path file;
  private final SecretCipher secretCipher;
  private final SecureRandom random;
  private final KeyTree tree; // derives each object's key

  /** Held to change or save the tree. Readers lock {@code this}, so they never wait for I/O. */
  private final Object writeLock = new Object();

  /** Whether the file may still contain destroyed keys. */
  private boolean unsaved;

  private PayloadKeys(Path file, SecretCipher secretCipher, SecureRandom random, KeyTree tree) {
    this.file = file;
    this.secretCipher = secretCipher;
    this.random = random;
    this.tree = tree;
  }

  /** Opens the key file, or creates it; throws if it was encrypted by another cipher. */
  public static PayloadKeys open(Path file, SecretCipher secretCipher) throws IOException {
    SecureRandom random = new SecureRandom();
    if (Files.notExists(file)) {
      PayloadKeys created = new PayloadKeys(file, secretCipher, random, KeyTree.create(random));
      created.save();
      return created;
    }
    wipeOld(file);
    Sealed sealed = new Sealed(Files.readString(file, StandardCharsets.US_ASCII));
    byte[] bytes = Base64.getDecoder().decode(secretCipher.decrypt(sealed));
    return new PayloadKeys(file, secretCipher, random, KeyTree.of(bytes));
  }

  /** Installs the result of another manager's {@link #export}; call this before {@link #open}. */
  public static void install(Path file, SecretCipher secretCipher, String exported)
      throws IOException {
    KeyTree tree = KeyTree.of(Base64.getDecoder().decode(exported));
    new PayloadKeys(file, secretCipher, new SecureRandom(), tree).save();
  }

  /** All keys that are not destroyed, as base64. Send only to new managers, over mutual TLS. */
  public synchronized String export() {
    return Base64.getEncoder().encodeToString(tree.toBytes());
  }

  /** Encrypts (seals) the payload of an object, named by kind and id; throws if it has no key. */
  public SealedBytes seal(String objectId, byte[] payload) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    byte[] key =
        key(objectId).orElseThrow(() -> new IllegalStateException(objectId + " was removed"));
    byte[] sealed = crypt(Cipher.ENCRYPT_MODE, key, nonce, objectId, payload);
    return new SealedBytes(
        ByteBuffer.allocate(nonce.length + sealed.length).put(nonce).put(sealed).array());
  }

  /**
   * Decrypts a payload; empty if its key was destroyed. Throws {@link IllegalStateException} if the
   * payload belongs to another object or was modified.
   */
  public Optional<byte[]> open(String objectId, SealedBytes sealed) {
    ByteBuffer in = ByteBuffer.wrap(sealed.bytes());
    byte[] nonce = new byte[NONCE_BYTES];
    in.get(nonce);
    byte[] rest = new byte[in.remaining()];
    in.get(rest);
    return key(objectId).map(key -> crypt(Cipher.DECRYPT_MODE, key, nonce, objectId, rest));
  }

  private synchronized Optional<byte[]> key(String objectId) {
    return tree.key(objectId);
  }

  /** Destroys the keys. They leave memory even if writing the file fails and this throws. */
  public void destroy(Collection<String> objectIds) throws IOException {
    destroyInMemory(objectIds);
    flush();
  }

  /** Destroys keys in memory; the file has them until {@link #flush}. */
  public void destroyInMemory(Collection<String> objectIds) {
    synchronized (writeLock) {
      for (String objectId : objectIds) {
        synchronized (this) {
          unsaved |= tree.destroy(objectId);
        }
      }
    }
  }

  /** Rewrites the file if it still contains keys that were destroyed in memory. */
  public void flush() throws IOException {
    synchronized (writeLock) {
      if (unsaved) {
        save();
        unsaved = false;
      }
    }
  }

  private static byte[] crypt(int mode, byte[] key, byte[] nonce, String objectId, byte[] input) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
      cipher.updateAAD(objectId.getBytes(StandardCharsets.UTF_8));
      return cipher.doFinal(input);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          "the payload of " + objectId + " cannot be decrypted with its key", e);
    }
  }

  /** Replaces the file atomically, in case of a crash, and overwrites the old file's bytes. */
  private void save() throws IOException {
    Files.createDirectories(Directories.parent(file));
    try (AtomicFile next = AtomicFile.open(file, AtomicFile.PRIVATE)) {
      secretCipher.encrypt(tree.toBase64(), next.out());
      wipeOld(file);
      if (Files.exists(file)) {
        Files.createLink(oldVersionPath(file), file);
      }
      next.commit();
    }
    wipeOld(file);
  }

  private static Path oldVersionPath(Path file) {
    return file.resolveSibling(".payload.old");
  }

  /**
   * Overwrites and deletes the previous version of the file. If a save was interrupted before its
   * rename, the old path is a hard link to the current file, and is only unlinked.
   */
  private static void wipeOld(Path file) throws IOException {
    Path old = oldVersionPath(file);
    if (Files.exists(old) && (Files.notExists(file) || !Files.isSameFile(old, file))) {
      try (FileChannel channel = FileChannel.open(old, StandardOpenOption.WRITE)) {
        ByteBuffer zeros = ByteBuffer.allocate(1 << 16);
        for (long left = channel.size(); left > 0; ) {
          left -= channel.write(zeros.clear().limit((int) Math.min(left, zeros.capacity())));
        }
        channel.force(true);
      }
    }
    Files.deleteIfExists(old);
  }
}
