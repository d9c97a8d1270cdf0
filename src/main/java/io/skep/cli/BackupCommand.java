package io.skep.cli;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep backup}. */
@Command(
    name = "backup",
    description = {
      "Save the swarm's events, secrets and keys in an encrypted file for 'skep restore'.",
      "Without a recipient, a new secret key is created and printed once. Store it on"
          + " another host."
    })
final class BackupCommand implements Callable<Integer> {
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'skep-'yyyyMMdd'T'HHmmss.SSS'Z.age'").withZone(ZoneOffset.UTC);

  @Mixin private final ApiClientOptions options = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "FILE",
      description =
          "the file to write, or a directory in which a file with a timestamp in its name"
              + " is created")
  Path place = Path.of("");

  @Option(
      names = {"-r", "--recipient"},
      paramLabel = "KEY",
      description = "encrypt for this age public key (age1...); may be repeated")
  List<String> recipients = new ArrayList<>();

  @Option(
      names = {"-R", "--recipients-file"},
      paramLabel = "FILE",
      description = "encrypt for the public keys in this file, one per line")
  @Nullable Path recipientsFile;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description = "delete all but the newest N backups in the directory")
  int keep = Integer.MAX_VALUE;

  @Override
  public Integer call() throws GeneralSecurityException {
    if (keep < 1) {
      throw new CommandFailed("--keep: " + keep + " (expected: at least 1)");
    }
    if (recipientsFile != null && !Files.isReadable(recipientsFile)) {
      throw new CommandFailed(
          "--recipients-file: cannot read "
              + recipientsFile
              + " (expected: a file with one public key, age1..., per line)");
    }
    boolean isFolder = Files.isDirectory(place);
    Path file = (isFolder ? place.resolve(NAME.format(Instant.now())) : place).toAbsolutePath();
    ObjectNode result = ApiClient.JSON.createObjectNode().put("file", file.toString());
    try {
      if (recipientsFile != null) {
        Files.readAllLines(recipientsFile).stream()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .forEach(recipients::add);
      } else if (recipients.isEmpty()) {
        KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
        recipients.add(pair.getPublic().toString());
        result.put("recipient", recipients.getFirst()).put("key", pair.getPrivate().toString());
      }
      result.put("events", save(file));
      options.print(spec, result, out -> print(result, out));
      if (isFolder) {
        prune();
      }
      return 0;
    } catch (IOException e) {
      throw new CommandFailed("backup to " + place + ": " + e);
    }
  }

  /**
   * Returns the number of events. An older file stays until the new one is whole and on the disk.
   */
  private long save(Path file) throws IOException {
    Path folder = Objects.requireNonNull(file.getParent());
    Path part = Files.createTempFile(folder, ".skep-", ".part");
    part.toFile().deleteOnExit();
    try (ApiClient api = ApiClient.streaming(options.uri(System.getenv()), System.getenv());
        Response response =
            api.send(
                Request.Method.POST,
                "/skep/v1/backup",
                ApiClient.JSON.writeValueAsString(Map.of("recipients", recipients)));
        FileChannel out = FileChannel.open(part, StandardOpenOption.WRITE);
        FileChannel entries = FileChannel.open(folder)) {
      response.getBody().transferTo(Channels.newOutputStream(out));
      out.force(true);
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      entries.force(true);
      return Long.parseLong(String.valueOf(response.getHeader("X-Skep-Events")));
    }
  }

  private void prune() throws IOException {
    try (Stream<Path> files = Files.list(place)) {
      for (Path old :
          files
              .filter(each -> each.toString().matches(".*/skep-\\d{8}T[\\d.]{10}Z\\.age"))
              .sorted(Comparator.reverseOrder())
              .skip(keep)
              .toList()) {
        Files.delete(old);
      }
    }
  }

  /** The output is a key file, as age-keygen writes it. */
  private static void print(JsonNode result, PrintWriter out) {
    out.printf(
        "# %d events saved in %s%n", result.path("events").asLong(), result.path("file").asText());
    if (result.has("key")) {
      out.println("# Only the key below opens it, and it is not shown again.");
      out.println("# public key: " + result.path("recipient").asText());
      out.println(result.path("key").asText());
    }
  }
}
