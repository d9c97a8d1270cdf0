package io.skep.cli.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.archive.Archive;
import io.skep.audit.archive.ArchiveVerifier;
import io.skep.audit.proof.Checkpoint;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.ExportVerifier.KnownCheckpoint;
import io.skep.audit.proof.ExportVerifier.Verified;
import io.skep.audit.proof.SignedNote;
import io.skep.audit.proof.VerificationException;
import io.skep.audit.proof.VerifierKey;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.ProgressLine;
import io.skep.cli.output.TimeText;
import io.skep.external.files.TextFile;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code skep verify}: checks an export or an archive offline against signed checkpoints (Merkle
 * tree roots). A piece is one file of the archive. A gap is an emptied event, whose content was
 * removed; if the file does not sign its gaps, a logged event of history retention must account for
 * them. Refused commands are the exception, because their removal is not logged.
 */
@Command(
    name = "verify",
    description = {
      "Check offline that no event of an export or archive was changed, added or removed.",
      "The exit code is 1 if the check fails."
    })
public final class VerifyCommand implements Callable<Integer> {
  private static final int GZIP_FIRST_BYTE = 0x1f;

  @Parameters(arity = "0..1", paramLabel = "FILE", description = "a file from 'skep export'")
  @Nullable Path export;

  @Mixin private final ArchiveOptions archiveOptions = new ArchiveOptions();

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "a trusted key, as 'skep export' printed it on a manager; may be repeated."
              + " Without it, the key in FILE is used, which a forger could have replaced")
  List<String> keys = List.of();

  @Option(
      names = "--against",
      paramLabel = "OLD",
      description = "an earlier export or signed checkpoint with which the history must begin")
  @Nullable Path againstFile;

  @Option(names = "--json", description = "print JSON")
  boolean json;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    List<VerifierKey> trusted = keys.stream().map(VerifyCommand::parseKey).toList();
    Archive archive = archiveOptions.open().orElse(null);
    if (export == null && archive == null) {
      throw new CommandFailed(
          "nothing to verify (expected: the FILE of an export, --archive DIR, or both)");
    }
    ArchiveVerifier.Result result = verify(trusted, archive);
    Verified verified = result.combined();
    if (verified == null || !result.problems().isEmpty()) {
      result
          .problems()
          .forEach(
              problem -> spec.commandLine().getErr().println("skep: " + PlainText.line(problem)));
      spec.commandLine().getErr().flush();
      return 1;
    }
    print(spec, json, verified, result.verifiedPieces());
    if (trusted.isEmpty() && !json) {
      spec.commandLine()
          .getErr()
          .println(
              "Checked with the key in the file itself; --key checks with one that you trust.");
      spec.commandLine().getErr().flush();
    }
    return 0;
  }

  private ArchiveVerifier.Result verify(List<VerifierKey> trusted, @Nullable Archive archive) {
    Path file = export;
    try (InputStream in = file == null ? InputStream.nullInputStream() : open(file);
        ProgressLine line = new ProgressLine(spec.commandLine().getErr())) {
      KnownCheckpoint againstCheckpoint =
          againstFile == null ? null : readEarlierCheckpoint(againstFile, trusted);
      ExportVerifier.Progress progress = (events, all) -> line.showEvents("verified", events, all);
      if (archive == null) {
        return new ArchiveVerifier.Result(
            verifyWithoutArchive(in, trusted, againstCheckpoint, progress), 0, List.of());
      }
      ArchiveVerifier verifier = new ArchiveVerifier(archive, againstCheckpoint, progress);
      if (file != null) {
        return verifier.verify(in, trusted);
      }
      var _ = ArchiveOptions.requirePieces(archive, spec.commandLine().getErr());
      return verifier.verify(trusted);
    } catch (VerificationException e) {
      throw new CommandFailed(
          file + ": " + e.getMessage() + (file == null ? "" : describeFirstDifference(file)));
    } catch (IOException e) {
      throw new CommandFailed((file == null ? againstFile : file) + " cannot be read: " + e);
    }
  }

  private static Verified verifyWithoutArchive(
      InputStream export,
      List<VerifierKey> trusted,
      @Nullable KnownCheckpoint earlier,
      ExportVerifier.Progress progress)
      throws IOException, VerificationException {
    Verified verified = ExportVerifier.verify(export, trusted, earlier, progress);
    verified.unsignedGaps().requireRecorded();
    if (earlier != null && earlier.checkpoint().size() < verified.start().archivedIndex()) {
      throw new CommandFailed(
          "%s ends at event %d, which is in the archive (expected: also --archive DIR --key-file FILE)"
              .formatted(earlier.name(), earlier.checkpoint().size()));
    }
    return verified;
  }

  private static VerifierKey parseKey(String text) {
    try {
      return VerifierKey.parse(text);
    } catch (IllegalArgumentException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()));
    }
  }

  private static InputStream open(Path file) throws IOException {
    try {
      return new BufferedInputStream(Files.newInputStream(file));
    } catch (NoSuchFileException e) {
      throw new CommandFailed("no such file: " + file);
    }
  }

  private static KnownCheckpoint readEarlierCheckpoint(Path againstFile, List<VerifierKey> trusted)
      throws IOException {
    try {
      SignedNote note =
          isExport(againstFile) ? readNoteOfExport(againstFile) : readNoteFile(againstFile);
      if (!trusted.isEmpty() && note.signedBy(trusted).isEmpty()) {
        throw new CommandFailed(againstFile + " is not signed by " + trusted.getFirst());
      }
      return new KnownCheckpoint(againstFile.toString(), Checkpoint.of(note));
    } catch (VerificationException | IllegalArgumentException e) {
      throw new CommandFailed(againstFile + ": " + e.getMessage());
    } catch (TextFile.NotTextException e) {
      throw new CommandFailed(againstFile + " is neither an export nor a checkpoint");
    }
  }

  private static SignedNote readNoteFile(Path file) throws IOException {
    return SignedNote.parse(
        TextFile.read(file)
            .strip()
            .lines()
            .map(String::strip)
            .collect(Collectors.joining("\n", "", "\n")));
  }

  private static SignedNote readNoteOfExport(Path export)
      throws IOException, VerificationException {
    try (InputStream in = open(export)) {
      return ExportVerifier.checkpoint(in);
    }
  }

  private static boolean isExport(Path file) throws IOException {
    try (InputStream in = open(file)) {
      int first = TextFile.reader(in).read();
      return first == GZIP_FIRST_BYTE || first == '{';
    }
  }

  /** Returns an error suffix with the first event that differs from {@code --against}, or "". */
  private String describeFirstDifference(Path file) {
    Path other = againstFile;
    try {
      if (other != null && isExport(other)) {
        try (InputStream exportStream = open(file);
            InputStream otherStream = open(other)) {
          OptionalLong first = ExportVerifier.firstDifference(exportStream, otherStream);
          return first.isPresent()
              ? "; the first event that differs from " + other + " is " + first.getAsLong()
              : "";
        }
      }
    } catch (IOException | VerificationException unreadable) {
      return ""; // The comparison only adds detail to an error that is reported anyway.
    }
    return "";
  }

  static void print(CommandSpec spec, boolean json, Verified verified, int pieces) {
    PrintWriter out = spec.commandLine().getOut();
    String lastEventTime =
        verified.lastEventTime() == null ? "" : verified.lastEventTime().toString();
    Checkpoint checkpoint = verified.checkpoint();
    if (json) {
      ObjectNode result = PlainJson.MAPPER.createObjectNode();
      result
          .put("events", checkpoint.size())
          .put("emptied", verified.emptiedEvents())
          .put("unproven", verified.unsignedGaps().refusedCommands())
          .put("archived", verified.start().archivedIndex())
          .put("pieces", pieces)
          .put("last", lastEventTime)
          .put("root", checkpoint.root().toString());
      verified.signers().forEach(key -> result.withArray("keys").add(key.toString()));
      out.println(result.toPrettyString());
    } else {
      out.printf(
          "%d events, the last of %s%n", checkpoint.size(), TimeText.dateTime(lastEventTime));
      if (verified.start().archivedIndex() > 0) {
        out.printf(
            "%d of them are in the archive, which 'skep verify --archive' checks%n",
            verified.start().archivedIndex());
      }
      if (pieces > 0) {
        out.printf("%d %s of the archive%n", pieces, pieces == 1 ? "piece" : "pieces");
      }
      if (verified.emptiedEvents() > 0) {
        out.printf("%d of them have no content any more%n", verified.emptiedEvents());
      }
      if (verified.unsignedGaps().refusedCommands() > 0) {
        out.printf(
            "%d of these are refused commands; files from before 0.5.0 cannot show that the retention removed them%n",
            verified.unsignedGaps().refusedCommands());
      }
      out.println("root  " + checkpoint.root());
      verified.signers().forEach(key -> out.println("key   " + key));
    }
    out.flush();
  }
}
