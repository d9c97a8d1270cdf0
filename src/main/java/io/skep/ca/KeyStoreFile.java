package io.skep.ca;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.model.Sealed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All secrets that a node keeps on disk, in one file with mode 0600: the node's own key and, on
 * managers, the keys of the {@link SecretCipher} and of the journal. With autolock the file is
 * encrypted with the swarm's {@link UnlockKey}, and a manager that restarts waits until an operator
 * provides it. A single file makes locking, unlocking and renewing atomic, even in a crash.
 */
public final class KeyStoreFile {
  /** The entry with the node's key, certificate and trusted roots. */
  public static final String NODE = "node";

  /** The entry with the key of the {@link SecretCipher}. */
  public static final String VAULT = "vault";

  /** The entry with the key of the journal's payloads. */
  public static final String JOURNAL = "journal";

  /** The entry with the key with which a manager signs checkpoints of its log. */
  public static final String SIGNER = "signer";

  public static final String FILE_NAME = "chest.json";

  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final Path file;
  private final Map<String, byte[]> entries;
  private @Nullable UnlockKey unlockKey;

  private KeyStoreFile(Path file, Map<String, byte[]> entries, @Nullable UnlockKey unlockKey) {
    this.file = file;
    this.entries = new TreeMap<>(entries);
    this.unlockKey = unlockKey;
  }

  /** The file's JSON: the entries in plain text (open) or encrypted (sealed); never both. */
  private record Form(@Nullable Map<String, byte[]> open, @Nullable Sealed sealed) {}

  public static boolean exists(Path folder) {
    return Files.exists(folder.resolve(FILE_NAME));
  }

  /** Whether the key store in this directory needs an unlock key; false if there is none. */
  public static boolean isLocked(Path folder) {
    return exists(folder) && readFile(folder.resolve(FILE_NAME)).sealed() != null;
  }

  /** Opens the key store in this directory, or an empty one; throws if it is locked. */
  public static KeyStoreFile open(Path folder) {
    Path file = folder.resolve(FILE_NAME);
    if (!Files.exists(file)) {
      return new KeyStoreFile(file, Map.of(), null);
    }
    Map<String, byte[]> open = readFile(file).open();
    if (open == null) {
      throw new PkiException(file + ": locked (expected: an unlock key)");
    }
    return new KeyStoreFile(file, open, null);
  }

  /**
   * Opens the key store, ignoring the key if it is not locked. A wrong key throws {@link
   * PkiException} with Docker's message, which the API answers with 401.
   */
  public static KeyStoreFile unlock(Path folder, UnlockKey key) {
    Path file = folder.resolve(FILE_NAME);
    Sealed sealed = readFile(file).sealed();
    if (sealed == null) {
      return open(folder);
    }
    try {
      byte[] plain = key.cipher().decrypt(sealed).getBytes(StandardCharsets.UTF_8);
      return new KeyStoreFile(file, MAPPER.readValue(plain, new TypeReference<>() {}), key);
    } catch (IllegalStateException wrongKey) {
      throw new PkiException("swarm could not be unlocked: invalid key provided", wrongKey);
    } catch (IOException e) {
      throw new UncheckedIOException(file + ": " + e.getMessage(), e);
    }
  }

  private static Form readFile(Path file) {
    try {
      Form form = MAPPER.readValue(Files.readAllBytes(file), Form.class);
      if (form == null || (form.open() == null && form.sealed() == null)) {
        throw new IOException("no keys");
      }
      return form;
    } catch (IOException e) {
      throw new UncheckedIOException(file + ": " + e.getMessage(), e);
    }
  }

  public synchronized Optional<byte[]> read(String name) {
    return Optional.ofNullable(entries.get(name)).map(byte[]::clone);
  }

  /** Writes this entry; it is on disk when the method returns. */
  public synchronized void write(String name, byte[] value) {
    Map<String, byte[]> next = new TreeMap<>(entries);
    next.put(name, value.clone());
    store(next, unlockKey);
    entries.put(name, value.clone());
  }

  /** Removes this entry. A manager that is demoted must remove the swarm's keys. */
  public synchronized void remove(String name) {
    Map<String, byte[]> next = new TreeMap<>(entries);
    if (next.remove(name) != null) {
      store(next, unlockKey);
      entries.remove(name);
    }
  }

  /** Encrypts the file with this key from now on; null stores it unencrypted. */
  public synchronized void lockWith(@Nullable UnlockKey key) {
    store(entries, key);
    unlockKey = key;
  }

  private void store(Map<String, byte[]> newEntries, @Nullable UnlockKey key) {
    try {
      Form form =
          key == null
              ? new Form(newEntries, null)
              : new Form(null, key.cipher().encrypt(MAPPER.writeValueAsString(newEntries)));
      Files.createDirectories(Directories.parent(file));
      AtomicFile.replace(file, MAPPER.writeValueAsBytes(form), AtomicFile.PRIVATE);
    } catch (IOException e) {
      throw new UncheckedIOException(file + ": " + e.getMessage(), e);
    }
  }
}
