package io.skep.daemon;

import io.skep.backup.SwarmRestore;
import io.skep.backup.SwarmRestore.Restored;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.PastMoment;
import io.skep.cli.consent.Consent;
import io.skep.cli.output.ProgressLine;
import io.skep.daemon.settings.Settings;
import io.skep.external.files.AgeKeys;
import io.skep.external.files.Directories;
import io.skep.external.files.TextFile;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.copy.CopyFailedException;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.json.PlainJson;
import io.skep.node.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code skep restore}: creates a new swarm from a backup, an export or a data directory. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Create a swarm of one manager from a backup, or from a point in time of another swarm.",
      "Without --take-over, the old swarm can keep running: nodes must join the new swarm,"
          + " and its webhooks are stopped."
    })
final class RestoreCommand implements Callable<Integer> {
  @Parameters(arity = "0..1", paramLabel = "FILE", description = "a file from 'skep backup'")
  private @Nullable Path backup;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "a file with the secret key of the backup or archive (default: prompt for the key)")
  private @Nullable Path keyFile;

  @Option(
      names = "--take-over",
      description =
          "keep the CA, join tokens and workers. Use it only if all old managers are"
              + " permanently gone; this host needs the address of one of them")
  private boolean takeOver;

  @Option(names = "--drain", description = "start no tasks on the new manager, as for a drill")
  private boolean drain;

  @Option(
      names = "--at",
      paramLabel = "WHEN",
      description = "the point in time to restore: " + PastMoment.FORMATS_HELP)
  private String when = "";

  @Option(
      names = "--to",
      paramLabel = "NEWDIR",
      description = "the data directory to create for the new manager (default: ${DEFAULT-VALUE})")
  private Path to = Path.of("/var/lib/skep");

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "without FILE: the data directory of a manager of the old swarm (default:"
              + " ${DEFAULT-VALUE})",
      defaultValue = "/var/lib/skep")
  private Path from = Path.of("/var/lib/skep");

  @Option(
      names = "--export",
      paramLabel = "FILE",
      description =
          "read a file from 'skep export', or a piece of the archive, instead. It contains no keys, so secrets and"
              + " configs are restored without their content")
  private @Nullable Path export;

  @Option(
      names = "--advertise-addr",
      paramLabel = "ADDR",
      description =
          "the address or interface that the new manager advertises, as for 'docker swarm init'")
  private @Nullable String advertise;

  @Option(
      names = "--listen-addr",
      paramLabel = "ADDR",
      description = "the address on which the new manager listens (default: ${DEFAULT-VALUE})",
      defaultValue = "0.0.0.0:2377")
  private String listen = "0.0.0.0:2377";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "the old manager's configuration file, if its events are in Cassandra")
  private @Nullable Path config;

  @Option(names = "--json", description = "print JSON")
  private boolean json;

  @Mixin private final Consent consent = new Consent(); // --dry-run and --yes
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException {
    // Needs a backup, an export or a time, and never both a backup and an export.
    if (backup == null ? when.isEmpty() && export == null : export != null) {
      throw new StartupException(
          "nothing or too much to restore from (expected: the FILE of a backup, --export FILE, or"
              + " --at WHEN)");
    }
    Path file = backup == null ? export : backup;
    ParseResult parsed = spec.commandLine().getParseResult();
    if (file != null && !from.equals(to) && !parsed.hasMatchedOption("--to")) {
      throw new StartupException(
          "--data-dir: "
              + from
              + " is not read with a file (expected: --to "
              + from
              + ", to restore into that directory)");
    }
    if (!consent.dryRun
        && !consent.confirm(
            "restore %s into %s, as a swarm that %s"
                .formatted(
                    (file == null ? from : file) + (when.isEmpty() ? "" : " at " + when),
                    to,
                    describeRelationToOldSwarm()))) {
      return 0;
    }
    Instant now = Instant.now();
    PrintWriter err = spec.commandLine().getErr();
    // A dry run restores into a temporary directory, as only that proves the source to be intact.
    Path target = consent.dryRun ? Files.createTempDirectory("skep-restore") : to;
    try (ProgressLine progress = new ProgressLine(err)) {
      SwarmRestore.Request request =
          new SwarmRestore.Request(
              resolvePointInTime(when, now),
              (file == null ? from : file).toAbsolutePath(),
              source(),
              target.toAbsolutePath(),
              listen,
              advertise,
              takeOver,
              drain);
      Restored restored =
          SwarmRestore.restore(
              request,
              Settings.load(config).all(),
              keySupplier(err),
              new Meta(now, currentUser(), cause(request.moment())),
              (step, events, total) -> progress.showEvents(step.toString(), events, total));
      progress.clear();
      print(restored);
      return 0;
    } catch (CommandFailed
        | CopyFailedException
        | EventUnreadableException
        | JournalUnavailableException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new StartupException("the swarm cannot be restored: " + e, e);
    } finally {
      if (consent.dryRun) {
        Directories.delete(target);
      }
    }
  }

  private String describeRelationToOldSwarm() {
    return takeOver ? "takes over the old one's workers" : "is separate from the old one";
  }

  private SwarmRestore.Source source() {
    if (backup != null) {
      return SwarmRestore.Source.BACKUP;
    }
    return export == null ? SwarmRestore.Source.DATA_DIRECTORY : SwarmRestore.Source.EXPORT;
  }

  private Supplier<String> keySupplier(PrintWriter err) {
    boolean isDirectory = backup == null && export == null;
    if (keyFile == null) {
      return isDirectory
          ? UnlockKeyPrompt.printingTo(err)
          : UnlockKeyPrompt.printingTo(
              err, backup == null ? "the archive's key" : "the backup's key");
    }
    try {
      String keys =
          isDirectory ? unlockKey(keyFile) : String.join(" ", AgeKeys.secretKeys(keyFile));
      return () -> keys;
    } catch (IOException e) {
      throw new StartupException("--key-file: " + e.getMessage(), e);
    }
  }

  private static String unlockKey(Path file) throws IOException {
    return TextFile.readAscii(file)
        .lines()
        .map(TextFile::trimmed)
        .filter(line -> line.startsWith("SWMKEY-"))
        .findFirst()
        .orElseThrow(() -> new IOException(file + " has no unlock key (expected: SWMKEY-1-...)"));
  }

  /** Resolves a rounded or relative time to the end of the period that it stands for. */
  private static String resolvePointInTime(String text, Instant now) {
    return text.isEmpty() ? text : PastMoment.endOf(text, Clock.fixed(now, ZoneId.systemDefault()));
  }

  static Principal currentUser() throws IOException {
    Object uid = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    return Principal.user(System.getProperty("user.name"), ((Integer) uid).longValue());
  }

  private static Cause cause(String moment) {
    return Cause.command(
        new IdSource(new SecureRandom()).next(),
        "skep restore" + (moment.isEmpty() ? "" : " --at " + moment));
  }

  private void print(Restored restored) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          PlainJson.MAPPER.writeValueAsString(
              Map.of(
                  "event", restored.lastEventIndex(),
                  "services", restored.serviceCount(),
                  "lost", restored.emptySecretsAndConfigs(),
                  "time", restored.time().toString(),
                  "leftOut", restored.omittedEvents(),
                  "stoppedWebhooks", restored.stoppedWebhooks(),
                  "suspendedVolumes", restored.suspendedVolumes(),
                  "clientCaLost", restored.clientCaLost())));
    } else {
      out.printf(
          Locale.ROOT,
          "%s the swarm after event %d; services: %d%n",
          consent.dryRun ? "would restore" : "restored",
          restored.lastEventIndex(),
          restored.serviceCount());
      out.println(
          "That event is of "
              + restored.time()
              + (restored.omittedEvents() == 0
                  ? "."
                  : "; later events left out: " + restored.omittedEvents()));
      restored
          .emptySecretsAndConfigs()
          .forEach(
              each ->
                  out.println(
                      each
                          + (export == null
                              ? " was removed since: its content is destroyed"
                              : " has no content, as the export has no keys")));
      if (consent.dryRun) {
        out.println("The result would be a swarm that " + describeRelationToOldSwarm() + ".");
        out.println("Nothing was changed.");
        return;
      }
      printAdvice(restored, out);
      out.println("Start it with: skep daemon --data-dir " + to);
      out.println("With the package and its data directory: systemctl start skep");
    }
    out.flush();
  }

  private void printAdvice(Restored restored, PrintWriter out) {
    for (String name : restored.stoppedWebhooks()) {
      out.println(
          export == null
              ? "Webhook %1$s is stopped until: skep subscription redeliver %1$s".formatted(name)
              : "Webhook " + name + " is stopped, and its secret is lost: create it again.");
    }
    for (String name : restored.suspendedVolumes()) {
      out.println(
          "Volume %1$s is suspended until: docker volume update --availability active %1$s"
              .formatted(name));
    }
    if (restored.clientCaLost()) {
      out.println("The client CA has lost its key. After the start, run: skep access rotate-ca");
    }
    out.println(
        takeOver || !drain
            ? "If containers of the old swarm still run on this host, the daemon stops them before"
                + " it starts their replacements, unless their own daemon runs too. It removes none."
            : "Containers of the old swarm on this host are left alone while this node is drained.");
    if (!takeOver) {
      out.println(
          "This is a separate swarm: it leaves the old one's webhooks, audit trail and discovery keys"
              + " alone.");
    }
    if (!takeOver && !drain && restored.serviceCount() > 0) {
      out.println(
          "Its services and scheduled jobs will run here"
              + (export == null ? " with their real secrets" : "")
              + ". For a drill without them, restore with --drain.");
    }
  }
}
