package io.skep.cli.backup;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.backup.BackupDestination.Kind;
import io.skep.cli.backup.BackupDestination.Saved;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.external.files.AgeKeys;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep backup}: saves the swarm's events, secrets and keys in an age-encrypted file. */
@Command(
    name = "backup",
    description = {
      "Save the swarm's events, secrets and keys in an encrypted file for 'skep restore'.",
      "Without a recipient, a new secret key is created and printed once. Store it on"
          + " another host."
    })
public final class BackupCommand implements Callable<Integer> {
  private static final String STALE_HEADER = "X-Skep-Stale";

  @Mixin private final ApiClientOptions options = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "FILE",
      description =
          "the file to write, or a directory in which a file with a timestamp in its name"
              + " is created. An existing file is kept under another name")
  Path destination = Path.of("");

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
      description = "delete all but the newest N backups in the directory, or of this FILE")
  @Nullable Integer keep;

  @Option(
      names = "--allow-stale",
      description =
          "if this manager reaches no leader, save the events that it has. No earlier backup is"
              + " deleted then")
  boolean allowStale;

  @Override
  public Integer call() throws GeneralSecurityException {
    if (keep != null && keep < 1) {
      throw new CommandFailed("--keep: " + keep + " (expected: at least 1)");
    }
    if (recipientsFile != null) {
      recipients.addAll(readRecipients(recipientsFile));
    }
    BackupDestination target = new BackupDestination(destination);
    ObjectNode result = PlainJson.MAPPER.createObjectNode();
    if (recipients.isEmpty()) {
      KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
      recipients.add(pair.getPublic().toString());
      result.put("recipient", recipients.getFirst()).put("key", pair.getPrivate().toString());
    }
    BackupMounts mounts = BackupMounts.ofUser(); // detects a backup disk that is no longer mounted
    try (ApiClient api = options.streamingClient();
        Response response =
            api.send(
                Request.Method.POST,
                "/skep/v1/backup",
                PlainJson.MAPPER.writeValueAsString(Map.of("recipients", recipients)),
                allowStale ? Map.of(STALE_HEADER, "allowed") : Map.of())) {
      mounts.requireMounted(target.directory());
      boolean stale = response.getHeader(STALE_HEADER) != null;
      Saved saved = target.save(response.getBody(), kind(stale, result.has("key")), Instant.now());
      result
          .put("file", saved.file().toString())
          .put("events", Long.parseLong(String.valueOf(response.getHeader("X-Skep-Events"))))
          .put("stale", stale);
      // Print the key first, so that no later failure leaves a backup that nobody can decrypt.
      options.print(spec, result, out -> print(result, out));
      if (result.has("key") && System.out.checkError()) {
        target.discard(saved);
        throw new CommandFailed(
            "no backup was kept, as its key could not be written to the standard output");
      }
      if (!stale) { // stale: the manager reached no leader, so events may be missing
        recordSuccess(api, mounts, target);
        if (keep != null) {
          target.prune(saved, keep);
        }
      }
      warn(stale, saved.earlier());
      return 0;
    } catch (IOException e) {
      throw new CommandFailed("backup to " + destination + ": " + CommandFailed.reason(e));
    }
  }

  /** Records the success for later mount and health checks. A failure here is only a warning. */
  private void recordSuccess(ApiClient api, BackupMounts mounts, BackupDestination target) {
    PrintWriter err = spec.commandLine().getErr();
    mounts.remember(target.directory(), err);
    try {
      api.send(Request.Method.POST, "/skep/v1/backup/saved", "{}", Map.of()).close();
    } catch (CommandFailed e) {
      // Daemons before 0.5.0 do not have this route.
      if (e.status() != 404) {
        err.println("skep: warning: 'skep health' will not count this backup: " + e.getMessage());
      }
    }
  }

  private static List<String> readRecipients(Path file) {
    if (!Files.isReadable(file)) {
      throw new CommandFailed(
          "--recipients-file: cannot read "
              + file
              + " (expected: a file with one public key, age1..., per line)");
    }
    try {
      return AgeKeys.recipients(file);
    } catch (IOException e) {
      throw new CommandFailed("--recipients-file: " + e.getMessage());
    }
  }

  // Only a REPLACING backup supersedes earlier ones.
  private Kind kind(boolean stale, boolean hasNewKey) {
    if (stale) {
      return Kind.STALE;
    }
    return hasNewKey || keep != null ? Kind.ADDITIONAL : Kind.REPLACING;
  }

  /** Prints warnings to standard error, because standard output may be redirected to a key file. */
  private void warn(boolean stale, @Nullable Path earlierBackup) {
    PrintWriter err = spec.commandLine().getErr();
    if (stale) {
      err.println(
          "skep: warning: this manager reaches no leader, so the backup may lack acknowledged"
              + " changes; no earlier backup was deleted");
    }
    if (earlierBackup != null
        && keep == null
        && !earlierBackup.toString().endsWith(BackupDestination.PREVIOUS_SUFFIX)) {
      err.println(
          "skep: the earlier file is kept as "
              + earlierBackup
              + " (--keep N limits the earlier backups)");
    }
    err.flush();
  }

  /** Prints the result in the format of an age-keygen key file. */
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
