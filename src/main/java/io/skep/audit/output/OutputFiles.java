package io.skep.audit.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.skep.ca.SecretCipher;
import io.skep.external.files.AtomicFile;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.json.StoredJson;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last log lines of failed tasks ({@link KeptOutput}) on a manager's disk, in one
 * encrypted file per service. Replaced or deleted content is overwritten with zeros. Not
 * thread-safe.
 */
public final class OutputFiles {
  private static final Logger LOG = LoggerFactory.getLogger(OutputFiles.class);

  private final Path directory;
  private final SecretCipher cipher;

  public OutputFiles(Path swarmDirectory, SecretCipher cipher) {
    this.directory = directory(swarmDirectory);
    this.cipher = cipher;
  }

  public static Path directory(Path swarmDirectory) {
    return swarmDirectory.resolve("output");
  }

  /** Returns the encrypted content of all files, for a backup. */
  public List<String> export() throws IOException {
    List<String> all = new ArrayList<>();
    for (Path file : list()) {
      readText(file).ifPresent(all::add);
    }
    return all;
  }

  /** Restores an {@link #export}, skipping unknown services and failures after the given time. */
  public void restore(List<String> backup, SwarmView view, Instant restoreTime) throws IOException {
    for (KeptOutput output : backup.stream().flatMap(text -> decrypt(text).stream()).toList()) {
      if (view.service(output.service()).isPresent()) {
        write(
            new KeptOutput(
                output.service(),
                output.created(),
                output.removedUntil(), // output up to this time was deleted
                output.entries().stream()
                    .filter(
                        entry ->
                            entry.failure().time().toEpochMilli() <= restoreTime.toEpochMilli())
                    .toList()));
      }
    }
  }

  /** Returns the services that have a file. Deletes other files, such as leftovers of a crash. */
  List<ServiceId> services() throws IOException {
    List<ServiceId> services = new ArrayList<>();
    for (Path file : list()) {
      Optional<ServiceId> service =
          readText(file)
              .flatMap(this::decrypt)
              .map(KeptOutput::service)
              .filter(id -> file(id).equals(file));
      if (service.isPresent()) {
        services.add(service.get());
      } else {
        erase(file);
      }
    }
    return services;
  }

  Optional<KeptOutput> read(ServiceId service) throws IOException {
    return readText(file(service)).flatMap(this::decrypt);
  }

  void write(KeptOutput output) throws IOException {
    Path file = file(output.service());
    byte[] encrypted = cipher.encrypt(json(output)).base64().getBytes(StandardCharsets.US_ASCII);
    if (Files.notExists(file)) {
      Files.createDirectories(directory);
      AtomicFile.replace(file, encrypted, AtomicFile.PRIVATE);
      return;
    }
    try (FileChannel old = FileChannel.open(file, StandardOpenOption.WRITE)) {
      AtomicFile.replace(file, encrypted, AtomicFile.PRIVATE);
      overwrite(old);
    }
  }

  void delete(ServiceId service) throws IOException {
    erase(file(service));
  }

  static String json(KeptOutput output) throws JsonProcessingException {
    return StoredJson.MAPPER.writeValueAsString(output);
  }

  private static void erase(Path file) throws IOException {
    if (Files.isRegularFile(file)) {
      try (FileChannel old = FileChannel.open(file, StandardOpenOption.WRITE)) {
        overwrite(old);
      }
      Files.delete(file);
    }
  }

  private static void overwrite(FileChannel file) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(Math.toIntExact(file.size()));
    while (zeros.hasRemaining()) {
      file.write(zeros);
    }
    file.force(false);
  }

  private List<Path> list() throws IOException {
    if (Files.notExists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static Optional<String> readText(Path file) throws IOException {
    try {
      return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Decrypts a file. Damaged content counts as missing, since the other managers have copies. */
  private Optional<KeptOutput> decrypt(String encrypted) {
    try {
      return Optional.of(
          StoredJson.MAPPER.readValue(cipher.decrypt(new Sealed(encrypted)), KeptOutput.class));
    } catch (JsonProcessingException | IllegalStateException | IllegalArgumentException e) {
      // Logs only the exception's type, because its message could quote task output.
      LOG.warn("ignored a damaged file for {}: {}", directory, e.getClass().getSimpleName());
      return Optional.empty();
    }
  }

  private Path file(ServiceId service) {
    if (!service.value().matches("\\w+")) {
      throw new IllegalArgumentException("service: " + service + " (expected: an id)");
    }
    return directory.resolve(service.value());
  }
}
