package io.skep.node;

import io.skep.audit.proof.SignerKey;
import io.skep.ca.CertificateFiles;
import io.skep.ca.Credentials;
import io.skep.ca.KeyStoreFile;
import io.skep.ca.PayloadKeys;
import io.skep.ca.PkiException;
import io.skep.ca.SecretCipher;
import io.skep.ca.UnlockKey;
import io.skep.journal.PayloadKey;
import io.skep.model.Sealed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys that this node stores: its own and, on managers, those shared by all managers.
 *
 * <p>The vault key encrypts secret values within events, the journal key encrypts the events
 * themselves, and each secret and config has a payload key of its own.
 */
public final class NodeKeys {
  private static final int KEY_BYTES = 32;

  private final Path folder;
  private final KeyStoreFile keyStore;
  private @Nullable PayloadKeys payloads;

  private NodeKeys(Path folder, KeyStoreFile keyStore) {
    this.folder = folder;
    this.keyStore = keyStore;
  }

  static Path keysDir(Path swarmDir) {
    return swarmDir.resolve("keys");
  }

  public static boolean isLocked(Path swarmDir) {
    try {
      return KeyStoreFile.isLocked(keysDir(swarmDir));
    } catch (UncheckedIOException e) {
      throw DamagedFiles.error(swarmDir, storeFile(swarmDir), e);
    }
  }

  private static Path storeFile(Path swarmDir) {
    return keysDir(swarmDir).resolve(KeyStoreFile.FILE_NAME);
  }

  private Path swarmDir() {
    return Objects.requireNonNull(folder.getParent());
  }

  public static NodeKeys open(Path swarmDir) {
    if (!KeyStoreFile.exists(keysDir(swarmDir))) {
      throw DamagedFiles.error(swarmDir, storeFile(swarmDir), "it is missing");
    }
    return new NodeKeys(keysDir(swarmDir), KeyStoreFile.open(keysDir(swarmDir)));
  }

  public static NodeKeys createEmpty(Path swarmDir) {
    return new NodeKeys(keysDir(swarmDir), KeyStoreFile.open(keysDir(swarmDir)));
  }

  /** Unlocks a manager's key store; throws {@link PkiException} if the unlock key is wrong. */
  public static NodeKeys unlock(Path swarmDir, UnlockKey key) {
    return new NodeKeys(keysDir(swarmDir), KeyStoreFile.unlock(keysDir(swarmDir), key));
  }

  public void createManagerKeys(SecureRandom random) {
    keyStore.write(KeyStoreFile.VAULT, randomKey(random));
    keyStore.write(KeyStoreFile.JOURNAL, randomKey(random));
  }

  /**
   * Creates the keys of a swarm that is restored from this one, in a new directory. The vault and
   * payload keys are copied, so that old secrets stay readable; the journal key is new.
   */
  public NodeKeys forRestored(Path swarmDir, SecureRandom random) throws IOException {
    NodeKeys next = createEmpty(swarmDir);
    next.keyStore.write(KeyStoreFile.VAULT, read(KeyStoreFile.VAULT));
    next.replaceJournalKey(random);
    if (Files.exists(payloadFile())) {
      Files.copy(payloadFile(), next.payloadFile(), StandardCopyOption.COPY_ATTRIBUTES);
    }
    return next;
  }

  public void replaceJournalKey(SecureRandom random) {
    keyStore.write(KeyStoreFile.JOURNAL, randomKey(random));
  }

  private static byte[] randomKey(SecureRandom random) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    return key;
  }

  public void installShared(Shared shared) throws IOException {
    keyStore.write(KeyStoreFile.VAULT, shared.vault());
    keyStore.write(KeyStoreFile.JOURNAL, shared.journal());
    PayloadKeys.install(payloadFile(), secretCipher(), shared.payloads());
    payloads = null;
  }

  /** Returns the keys to send to a new manager, along with the location of the swarm's journal. */
  public Shared exportShared(String journalLocation) {
    try {
      return new Shared(
          read(KeyStoreFile.VAULT),
          read(KeyStoreFile.JOURNAL),
          payloads().export(),
          journalLocation);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the shared keys when this node becomes a worker. */
  public void deleteShared() throws IOException {
    keyStore.remove(KeyStoreFile.VAULT);
    keyStore.remove(KeyStoreFile.JOURNAL);
    Files.deleteIfExists(payloadFile());
    payloads = null;
  }

  public SecretCipher secretCipher() {
    return SecretCipher.of(read(KeyStoreFile.VAULT));
  }

  /** Returns the cipher for secrets and configs, which uses the vault key and the payload keys. */
  public SwarmSecretBox payloadCipher() throws IOException {
    return new SwarmSecretBox(secretCipher(), payloads());
  }

  /** Always returns the same instance, so that destroyed keys are not sent to new managers. */
  private synchronized PayloadKeys payloads() throws IOException {
    PayloadKeys open = payloads;
    if (open == null) {
      open = openPayloads();
      payloads = open;
    }
    return open;
  }

  /** Once the node has run, refuses to re-create a lost file: new keys could decrypt nothing. */
  private PayloadKeys openPayloads() throws IOException {
    SecretCipher vault = secretCipher();
    if (Files.notExists(payloadFile()) && DataDirectory.hasAgentRun(swarmDir())) {
      throw DamagedFiles.error(swarmDir(), payloadFile(), "it is missing");
    }
    try {
      return PayloadKeys.open(payloadFile(), vault);
    } catch (CharacterCodingException | RuntimeException e) {
      throw DamagedFiles.error(swarmDir(), payloadFile(), e);
    }
  }

  /** Destroys the payload keys of these secrets and configs, which marks their content as lost. */
  public void destroyPayloads(Collection<String> objects) throws IOException {
    payloads().destroy(objects);
  }

  private Path payloadFile() {
    return folder.resolve("payload.keys");
  }

  /** Returns this manager's key for signing checkpoints of the event log; creates it if needed. */
  public synchronized SignerKey signer(String name) {
    byte[] stored = keyStore.read(KeyStoreFile.SIGNER).orElse(null);
    if (stored != null) {
      return SignerKey.parse(new String(stored, StandardCharsets.US_ASCII));
    }
    SignerKey created = SignerKey.create(name);
    keyStore.write(KeyStoreFile.SIGNER, created.toText().getBytes(StandardCharsets.US_ASCII));
    return created;
  }

  public PayloadKey journalKey() {
    return PayloadKey.of(read(KeyStoreFile.JOURNAL));
  }

  /** This node's credentials. Also writes the certificate files that Docker would have. */
  public Credentials credentials() {
    Credentials own;
    try {
      own = Credentials.load(keyStore);
    } catch (PkiException | UncheckedIOException e) {
      throw DamagedFiles.error(swarmDir(), storeFile(swarmDir()), e);
    }
    CertificateFiles.keepUpdated(folder.resolveSibling("certificates"), own);
    return own;
  }

  public KeyStoreFile keyStore() {
    return keyStore;
  }

  /** Locks the key store with this unlock key (encrypted with the vault key); null unlocks it. */
  public void lock(@Nullable Sealed key) {
    keyStore.lockWith(key == null ? null : unlockKey(key));
  }

  private UnlockKey unlockKey(Sealed key) {
    return UnlockKey.parse(secretCipher().decrypt(key))
        .orElseThrow(() -> new IllegalStateException("the swarm's unlock key is invalid"));
  }

  private byte[] read(String entry) {
    return keyStore
        .read(entry)
        .orElseThrow(
            () ->
                DamagedFiles.error(swarmDir(), storeFile(swarmDir()), "it lacks the key " + entry));
  }

  /**
   * The keys shared by all managers. The vault key and the journal key have 32 bytes each. {@code
   * payloads} has the exported keys of all existing secrets and configs, and {@code at} is the
   * location of the swarm's journal, which a new manager must also use.
   */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  public record Shared(byte[] vault, byte[] journal, String payloads, String at) {
    /** The maximum size in a response or a backup; each removed secret adds about 2.7 KB. */
    public static final int MAX_BYTES = 1 << 30;

    @Override
    public String toString() {
      return "Shared[not shown]";
    }
  }
}
