package io.skep.cli.migration;

import com.exceptionfactory.jagged.x25519.X25519KeyFactory;
import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.CommandFailed;
import io.skep.external.files.AgeKeys;
import io.skep.external.files.AgeStreams;
import io.skep.external.files.AtomicFile;
import io.skep.model.json.PlainJson;
import io.skep.model.json.SpecJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;

/**
 * Stores a {@link SavedSwarm} (the objects of a Docker Swarm that is being migrated) as JSON in a
 * file encrypted in the age format. The first write creates the secret key's file {@code key}.
 */
record SavedSwarmFile(Path file, Path key) {
  private static final String VERSION_FIELD = "skepMigration";
  private static final int VERSION = 1;

  boolean exists() {
    return Files.exists(file);
  }

  SavedSwarm read() {
    List<String> keys = keys();
    try (FileChannel channel = FileChannel.open(file)) {
      InputStream plain = AgeStreams.decrypting(channel, keys);
      JsonNode json = PlainJson.MAPPER.readTree(plain.readAllBytes());
      if (json.path(VERSION_FIELD).asInt() != VERSION) {
        throw new CommandFailed(
            "%s has version %d (expected: %d; use the release that wrote it)"
                .formatted(file, json.path(VERSION_FIELD).asInt(), VERSION));
      }
      return SpecJson.read(json, SavedSwarm.class);
    } catch (IOException | IllegalArgumentException | BufferUnderflowException e) {
      throw new CommandFailed(
          Files.isReadable(file)
              ? "%s does not open with the key in %s (expected: a whole file of 'skep migrate plan')"
                  .formatted(file, key)
              : "cannot read " + file + " (expected: the file of 'skep migrate plan')");
    }
  }

  /** Replaces the file atomically and durably. */
  void write(SavedSwarm swarm) {
    ObjectNode json = ((ObjectNode) SpecJson.tree(swarm)).put(VERSION_FIELD, VERSION);
    try (AtomicFile next = AtomicFile.openForUser(file)) {
      try (OutputStream plain = AgeStreams.encrypting(next.out(), List.of(recipient()))) {
        plain.write(PlainJson.MAPPER.writeValueAsBytes(json));
      }
      next.commit();
    } catch (IOException | GeneralSecurityException e) {
      throw new CommandFailed("cannot write " + file + ": " + e);
    }
  }

  private String recipient() throws IOException, GeneralSecurityException {
    if (!Files.exists(key)) {
      KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
      AtomicFile.replaceForUser(
          key, (pair.getPrivate() + "\n").getBytes(StandardCharsets.US_ASCII));
    }
    byte[] secret = keys().getFirst().getBytes(StandardCharsets.US_ASCII);
    return new X25519KeyFactory().translateKey(new SecretKeySpec(secret, "X25519")).toString();
  }

  private List<String> keys() {
    try {
      return AgeKeys.secretKeys(key);
    } catch (IOException e) {
      throw new CommandFailed(
          Files.isReadable(key)
              ? String.valueOf(e.getMessage())
              : "cannot read " + key + " (expected: the key of " + file + ")");
    }
  }
}
