package io.skep.cli.audit;

import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.ExportVerifier.Verified;
import io.skep.audit.proof.VerificationException;
import io.skep.cli.backup.BackupMounts;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.migration.ComposeExport;
import io.skep.cli.output.ProgressLine;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.migration.compose.ComposeFile;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.hc.core5.http.ConnectionClosedException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep export}: saves all events in a file that {@code skep verify} checks. */
@Command(
    name = "export",
    description = {
      "Save all events of the swarm in a signed file that 'skep verify' can check.",
      "The file contains what 'docker inspect' shows, such as environment variables,"
          + " but not the content of secrets."
    })
public final class ExportCommand implements Callable<Integer> {
  private static final int MAX_ATTEMPTS = 3;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Option(
      names = {"-o", "--out"},
      paramLabel = "FILE",
      description =
          "the file to write; an existing file is replaced only when the new one is"
              + " complete and verified")
  @Nullable Path file;

  @Option(
      names = "--compose",
      description = "export the current services instead, as a file for 'docker stack deploy'")
  boolean compose;

  @Option(names = "--stack", paramLabel = "NAME", description = "with --compose: only this stack")
  String stack = "";

  @Option(
      names = "--allow-stale",
      description = "with --compose: if the swarm cannot answer, use what this manager last knew")
  boolean allowStale;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    if (file != null && isBackup(file)) {
      throw new CommandFailed(
          "--out: "
              + file
              + " is a backup, which an export must not replace (expected: another name)");
    }
    if (compose) {
      return exportCompose();
    }
    if (file == null || !stack.isEmpty() || allowStale) {
      throw new CommandFailed(
          "wrong options (expected: --out FILE, or --compose [--stack NAME] [--out FILE]"
              + " [--allow-stale])");
    }
    try {
      // Detects an unmounted backup disk, by remembering each directory's mount point.
      BackupMounts mounts = BackupMounts.ofUser();
      Path directory = Directories.parent(file.toAbsolutePath());
      mounts.requireMounted(directory);
      VerifyCommand.print(spec, apiClientOptions.json, saveWithRetries(file), 0);
      mounts.remember(directory, spec.commandLine().getErr());
      return 0;
    } catch (ConnectionClosedException e) {
      throw new CommandFailed(
          "nothing was saved in " + file + ": the manager broke the export off; see 'skep health'");
    } catch (IOException e) {
      throw new CommandFailed("nothing was saved in " + file + ": " + CommandFailed.reason(e));
    }
  }

  private static boolean isBackup(Path file) {
    byte[] ageHeader = "age-encryption.org/".getBytes(StandardCharsets.US_ASCII);
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(ageHeader.length), ageHeader);
    } catch (IOException unreadable) {
      return false;
    }
  }

  private int exportCompose() {
    try (ApiClient api = apiClientOptions.connect()) {
      Set<String> staleReasons = new LinkedHashSet<>();
      if (allowStale) {
        api.allowStale(staleReasons::add);
      }
      ComposeFile services = ComposeExport.read(api, stack, file);
      if (file == null) {
        String yaml = services.yaml();
        apiClientOptions.print(spec, services.json(), out -> out.print(yaml));
      } else {
        ComposeExport.save(services, file);
      }
      staleReasons.forEach(
          why -> spec.commandLine().getErr().println("warning: this may be outdated: " + why));
      services.notes().forEach(spec.commandLine().getErr()::println);
      return 0;
    } catch (IOException e) {
      throw new CommandFailed("--out: " + e);
    }
  }

  /** Retries an export that is cut off, as when history retention archives its events meanwhile. */
  private Verified saveWithRetries(Path target) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return save(target);
      } catch (ConnectionClosedException e) {
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private Verified save(Path target) throws IOException {
    try (AtomicFile output = AtomicFile.openForUser(target);
        ApiClient apiClient = apiClientOptions.streamingClient();
        Response response = apiClient.open("/skep/v1/export");
        InputStream in = new TeeInputStream(response.getBody(), output.out());
        ProgressLine progress = new ProgressLine(spec.commandLine().getErr())) {
      Verified verified =
          ExportVerifier.verify(
              in, List.of(), null, (events, all) -> progress.showEvents("saved", events, all));
      in.transferTo(OutputStream.nullOutputStream());
      // A gap is an event without content. If not signed, history retention must account for it.
      verified.unsignedGaps().requireRecorded();
      output.commit();
      return verified;
    } catch (VerificationException e) {
      throw new CommandFailed("nothing was saved in " + file + ": " + e.getMessage());
    }
  }

  private static final class TeeInputStream extends FilterInputStream {
    private final OutputStream copy;

    TeeInputStream(InputStream in, OutputStream copy) {
      super(in);
      this.copy = copy;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int read = super.read(bytes, offset, length);
      copy.write(bytes, offset, Math.max(0, read));
      return read;
    }
  }
}
