package io.skep.daemon;

import io.skep.backup.JournalCopy.Copied;
import io.skep.backup.JournalMove;
import io.skep.cli.consent.Consent;
import io.skep.cli.output.ProgressLine;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.copy.CopyFailedException;
import io.skep.model.json.PlainJson;
import io.skep.node.JournalKind;
import io.skep.node.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep journal}: maintains the store of the swarm's events, in Raft or in Cassandra. */
@Command(
    name = "journal",
    mixinStandardHelpOptions = true,
    description = "Copy, check or repair the journal.",
    subcommands = {
      JournalCommand.CopyCommand.class,
      KeyspaceCommand.Check.class,
      KeyspaceCommand.Repair.class
    },
    synopsisSubcommandLabel = "COMMAND")
final class JournalCommand {
  @Command(
      name = "copy",
      mixinStandardHelpOptions = true,
      description = {
        "Copy all events to the other journal, verify the copy, and switch the swarm to it.",
        "Stop the daemon first. The swarm must have exactly one manager. The old"
            + " journal is kept."
      })
  static final class CopyCommand implements Callable<Integer> {
    @Option(
        names = "--from",
        required = true,
        paramLabel = "JOURNAL",
        description = "the journal that the swarm uses: raft or cassandra")
    private String from = "";

    @Option(
        names = "--to",
        required = true,
        paramLabel = "JOURNAL",
        description = "the other journal, which must be empty")
    private String to = "";

    @Mixin private JournalOptions options = new JournalOptions();
    @Mixin private final Consent consent = new Consent(); // --dry-run and --yes

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
      JournalKind target = kind("--to", to);
      if (!consent.confirm(
          "copy all events from %s to %s, and switch the swarm to it".formatted(from, to))) {
        return 0;
      }
      PrintWriter err = spec.commandLine().getErr();
      Copied copied;
      try (ProgressLine progress = new ProgressLine(err)) {
        copied =
            JournalMove.move(
                options.dataDir(),
                kind("--from", from),
                target,
                options.settings(),
                UnlockKeyPrompt.printingTo(err),
                (step, events, total) -> progress.showEvents(step.toString(), events, total));
      } catch (CopyFailedException | EventUnreadableException e) {
        throw new StartupException(e.getMessage() + "; the swarm keeps its journal", e);
      } catch (IOException e) {
        throw new StartupException("the events cannot be copied: " + e, e);
      }
      print(copied, target);
      return 0;
    }

    private void print(Copied copied, JournalKind target) throws IOException {
      PrintWriter out = spec.commandLine().getOut();
      if (options.json()) {
        out.println(
            PlainJson.MAPPER.writeValueAsString(
                Map.of("events", copied.lastIndex(), "root", copied.root().toString())));
      } else {
        out.printf(Locale.ROOT, "%,d events copied and compared%n", copied.lastIndex());
        out.println("root  " + copied.root()); // of the events' Merkle tree
        out.println(
            "Set skep.journal = %s before you start the daemon."
                .formatted(target.name().toLowerCase(Locale.ROOT)));
      }
      out.flush();
    }

    private static JournalKind kind(String option, String name) {
      for (JournalKind kind : JournalKind.values()) {
        if (kind.name().equalsIgnoreCase(name)) {
          return kind;
        }
      }
      throw new StartupException(option + ": " + name + " (expected: raft or cassandra)");
    }
  }
}
