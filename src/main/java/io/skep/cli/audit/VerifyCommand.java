package io.skep.cli.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.proof.Checkpoint;
import io.skep.audit.proof.ExportVerifier;
import io.skep.audit.proof.ExportVerifier.Earlier;
import io.skep.audit.proof.ExportVerifier.Verified;
import io.skep.audit.proof.ForgedException;
import io.skep.audit.proof.SignedNote;
import io.skep.audit.proof.VerifierKey;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Moment;
import io.skep.cli.output.ProgressLine;
import io.skep.files.TextFile;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep verify}: checks an export without the swarm. */
@Command(
    name = "verify",
    description = {
      "Check offline that no event of an export was changed, added or removed.",
      "The exit code is 1 if the check fails."
    })
public final class VerifyCommand implements Callable<Integer> {
  private static final int GZIP = 0x1f;

  @Parameters(paramLabel = "FILE", description = "a file from 'skep export'")
  Path file = Path.of("");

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
  @Nullable Path old;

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
    List<VerifierKey> trusted = keys.stream().map(VerifyCommand::key).toList();
    print(spec, json, verify(trusted));
    if (trusted.isEmpty() && !json) {
      spec.commandLine()
          .getErr()
          .println(
              "Checked with the key in the file itself; --key checks with one that you trust.");
      spec.commandLine().getErr().flush();
    }
    return 0;
  }

  private Verified verify(List<VerifierKey> trusted) {
    try (InputStream in = open(file);
        ProgressLine progress = new ProgressLine(spec.commandLine().getErr())) {
      Earlier earlier = old == null ? null : earlier(old, trusted);
      return ExportVerifier.verify(
          in, trusted, earlier, (events, all) -> progress.events("verified", events, all));
    } catch (ForgedException e) {
      throw new CommandFailed(file + ": " + e.getMessage() + comparison());
    } catch (IOException e) {
      throw new CommandFailed(file + " cannot be read: " + e);
    }
  }

  private static VerifierKey key(String text) {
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

  private static Earlier earlier(Path old, List<VerifierKey> trusted) throws IOException {
    try {
      SignedNote note = isExport(old) ? noteOf(old) : savedNote(old);
      if (!trusted.isEmpty() && note.signedBy(trusted).isEmpty()) {
        throw new CommandFailed(old + " is not signed by " + trusted.getFirst());
      }
      return new Earlier(old.toString(), Checkpoint.of(note));
    } catch (ForgedException | IllegalArgumentException e) {
      throw new CommandFailed(old + ": " + e.getMessage());
    } catch (TextFile.NotText e) {
      throw new CommandFailed(old + " is neither an export nor a checkpoint");
    }
  }

  private static SignedNote savedNote(Path file) throws IOException {
    return SignedNote.parse(
        TextFile.read(file)
            .strip()
            .lines()
            .map(String::strip)
            .collect(Collectors.joining("\n", "", "\n")));
  }

  private static SignedNote noteOf(Path export) throws IOException, ForgedException {
    try (InputStream in = open(export)) {
      return ExportVerifier.checkpoint(in);
    }
  }

  private static boolean isExport(Path file) throws IOException {
    try (InputStream in = open(file)) {
      int first = TextFile.reader(in).read();
      return first == GZIP || first == '{';
    }
  }

  /** Names the first event that differs from the other export, if there is one. */
  private String comparison() {
    Path other = old;
    try {
      if (other != null && isExport(other)) {
        try (InputStream mine = open(file);
            InputStream its = open(other)) {
          OptionalLong first = ExportVerifier.firstDifference(mine, its);
          return first.isPresent()
              ? "; the first event that differs from " + other + " is " + first.getAsLong()
              : "";
        }
      }
    } catch (IOException | ForgedException unreadable) {
      return ""; // What is wrong was already found.
    }
    return "";
  }

  static void print(CommandSpec spec, boolean json, Verified verified) {
    PrintWriter out = spec.commandLine().getOut();
    String last = verified.last() == null ? "" : verified.last().toString();
    Checkpoint checkpoint = verified.checkpoint();
    if (json) {
      ObjectNode all = ApiClient.JSON.createObjectNode();
      all.put("events", checkpoint.size())
          .put("emptied", verified.emptied())
          .put("last", last)
          .put("root", checkpoint.root().toString());
      verified.signers().forEach(key -> all.withArray("keys").add(key.toString()));
      out.println(all.toPrettyString());
    } else {
      out.printf("%d events, the last of %s%n", checkpoint.size(), Moment.whole(last));
      if (verified.emptied() > 0) {
        out.printf("%d of them have no content any more%n", verified.emptied());
      }
      out.println("root  " + checkpoint.root());
      verified.signers().forEach(key -> out.println("key   " + key));
    }
    out.flush();
  }
}
