package io.skep.daemon;

import io.skep.backup.KeyspaceRepair;
import io.skep.cli.consent.Consent;
import io.skep.external.files.AgeKeys;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.cassandra.JournalRepair.Findings;
import io.skep.journal.copy.CopyFailedException;
import io.skep.model.json.PlainJson;
import io.skep.node.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The commands {@code skep journal check} and {@code skep journal repair}, which find and restore
 * events missing from the Cassandra keyspace. An instance is the picocli mixin that both share.
 */
final class KeyspaceCommand {
  private static final int MAX_LISTED_EVENTS = 20;
  private static final String REPLACED_EVENTS_ADVICE =
      "Replaced events cannot be put back. See 'If no copy is left' in docs/cassandra.md.";

  @Mixin private JournalOptions options = new JournalOptions();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      description = {
        "Check that Cassandra has all events that were acknowledged.",
        "Changes nothing, and the daemon may run. Exits with 1 if events are missing."
      })
  static final class Check implements Callable<Integer> {
    @Mixin private KeyspaceCommand common = new KeyspaceCommand();

    @Override
    public Integer call() {
      return common.run(
          keyspace ->
              new Outcome(Map.of(), List.of(), "Run 'skep journal repair' to put them back."));
    }
  }

  @Command(
      name = "repair",
      mixinStandardHelpOptions = true,
      description = {
        "Put back the events that Cassandra has lost, from this manager's copy or a backup.",
        "The daemon may run. Exits with 1 if events are still missing."
      })
  static final class Repair implements Callable<Integer> {
    @Parameters(arity = "0..1", paramLabel = "FILE", description = "a file from 'skep backup'")
    private @Nullable Path backup;

    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        description = "a file with the backup's secret key (default: prompt for the key)")
    private @Nullable Path keyFile;

    @Option(
        names = "--accept-loss",
        description =
            "give up the newest events if they cannot be put back; stop all managers first")
    private boolean acceptLoss;

    @Mixin private KeyspaceCommand common = new KeyspaceCommand();
    @Mixin private final Consent consent = new Consent();

    @Override
    public Integer call() {
      if (backup == null && keyFile != null) {
        throw new StartupException(
            "--key-file: " + keyFile + " (expected: only with the FILE of a backup)");
      }
      if (!consent.confirm(
          "put back the events that 'skep journal check' lists"
              + (acceptLoss ? ", and give up for good those of which there is no copy" : ""))) {
        return 0;
      }
      return common.run(this::repair);
    }

    private Outcome repair(KeyspaceRepair keyspace) throws IOException {
      long restored =
          backup == null ? keyspace.restoreMissing() : keyspace.restoreMissing(backup, key());
      List<String> lines = new ArrayList<>(List.of("events put back: " + restored));
      Findings findings = acceptLoss ? keyspace.check() : null;
      List<String> abandoned = findings == null ? List.of() : findings.missing();
      if (findings != null && !abandoned.isEmpty()) {
        List<Path> evidenceFiles = // moved-aside local copies
            keyspace.acceptLoss(findings, Instant.now(), RestoreCommand.currentUser());
        abandoned.forEach(each -> lines.add("abandoned: " + each));
        evidenceFiles.forEach(path -> lines.add("kept as evidence: " + path));
        lines.add(
            "Later changes are undone, also those that revoked access. Follow 'After a restore' in"
                + " docs/backup.md.");
      }
      return new Outcome(
          Map.of("restored", restored, "givenUp", abandoned),
          lines,
          "Run the repair on the other managers, or with a backup. For what no copy has, see docs/cassandra.md.");
    }

    private String key() throws IOException {
      return keyFile == null
          ? UnlockKeyPrompt.printingTo(common.spec.commandLine().getErr(), "the backup's key").get()
          : String.join(" ", AgeKeys.secretKeys(keyFile));
    }
  }

  /** A command's JSON fields and text lines, and its advice in case events are still missing. */
  private record Outcome(Map<String, Object> fields, List<String> lines, String advice) {}

  private interface Work {
    Outcome run(KeyspaceRepair keyspace) throws IOException;
  }

  private int run(Work work) {
    PrintWriter err = spec.commandLine().getErr();
    try (KeyspaceRepair keyspace =
        new KeyspaceRepair(
            options.dataDir(), options.settings(), UnlockKeyPrompt.printingTo(err))) {
      if (!options.json()) {
        err.println("reading the whole keyspace, which takes minutes for a long log");
        err.flush();
      }
      Outcome outcome = work.run(keyspace);
      Findings findings = keyspace.check();
      print(outcome, findings);
      return findings.missing().isEmpty() ? 0 : 1;
    } catch (CopyFailedException | EventUnreadableException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    } catch (IOException | UncheckedIOException e) {
      throw new StartupException("a file cannot be used: " + e, e);
    }
  }

  private void print(Outcome outcome, Findings findings) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (options.json()) {
      Map<String, Object> fields = new TreeMap<>(outcome.fields());
      fields.putAll(
          Map.of(
              "events",
              findings.expectedEvents(),
              "whole",
              findings.lastContiguousIndex(),
              "missing",
              findings.missing()));
      out.println(PlainJson.MAPPER.writeValueAsString(fields));
    } else {
      outcome.lines().forEach(out::println);
      findings.missing().stream()
          .limit(MAX_LISTED_EVENTS)
          .forEach(each -> out.println("missing: " + each));
      if (findings.missing().size() > MAX_LISTED_EVENTS) {
        out.println(
            "and " + (findings.missing().size() - MAX_LISTED_EVENTS) + " more, which --json lists");
      }
      out.println(
          findings.missing().isEmpty()
              ? "Cassandra has all " + findings.expectedEvents() + " events."
              // "replaced": a later leader has reused the indexes of lost events
              : findings.replaced() ? REPLACED_EVENTS_ADVICE : outcome.advice());
    }
    out.flush();
  }
}
