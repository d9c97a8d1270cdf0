package io.skep.cli.consent;

import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Terminal;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The confirmation options of all commands that change or remove something. By default, a command
 * that a person typed previews and asks; {@code --dry-run} only previews, {@code --yes} only acts.
 */
public final class Consent {
  @Option(names = "--dry-run", description = "show what would happen, and change nothing")
  public boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "do not ask for confirmation")
  boolean yes;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  /** Whether a command makes its change in a script without either option. Scripts rely on it. */
  public enum WhenScripted {
    ACTS,
    PREVIEWS,
    /** Asks if the script has a terminal, and otherwise acts. */
    ASKS_OR_ACTS,
    /** Asks if the script has a terminal, and otherwise fails. */
    ASKS_OR_FAILS
  }

  public PrintWriter previewWriter() {
    return Terminal.textWriter(spec);
  }

  private boolean isJson() {
    return spec.commandLine().getParseResult().matchedOptionValue("--json", false);
  }

  public boolean needsPreview(WhenScripted script) {
    return dryRun || (!yes && (script != WhenScripted.ACTS || CommandOrigin.isTypedByUser()));
  }

  /** Whether to make the change. Throws {@link CommandFailed} on "no" or if nobody can answer. */
  public boolean isConfirmed(String question, WhenScripted script) {
    if (dryRun) {
      previewWriter().println("Nothing was changed.");
      return false;
    }
    if (yes) {
      return true;
    }
    boolean asks =
        switch (script) {
          case ACTS -> CommandOrigin.isTypedByUser();
          case PREVIEWS ->
              Terminal.isAttached() && CommandOrigin.isTypedByUser(); // not when piped to a pager
          case ASKS_OR_ACTS, ASKS_OR_FAILS ->
              Terminal.isAttached() || CommandOrigin.isTypedByUser();
        };
    if (asks) {
      if (!(Terminal.isAttached() ? agrees(previewWriter(), question) : agreesOnTty(question))) {
        throw new CommandFailed("nothing was changed");
      }
      return true;
    }
    return switch (script) {
      case ACTS, ASKS_OR_ACTS -> true;
      case ASKS_OR_FAILS ->
          throw new CommandFailed("nothing was changed; add --yes to go on without being asked");
      case PREVIEWS -> {
        previewWriter().println("Nothing was done yet; add --yes to do it.");
        yield false;
      }
    };
  }

  /** Previews "This will ACTION.", and returns whether to make the change. */
  public boolean confirm(String action, WhenScripted script) {
    if (needsPreview(script)) {
      previewWriter()
          .println(PlainText.line((dryRun ? "This would " : "This will ") + action + "."));
    }
    if (dryRun && isJson()) {
      spec.commandLine()
          .getOut()
          .println(PlainJson.MAPPER.createObjectNode().put("dryRun", true).put("action", action));
    }
    return isConfirmed("Continue?", script);
  }

  public boolean confirm(String action) {
    return confirm(action, WhenScripted.ACTS);
  }

  /** Asks on the terminal, and returns whether the answer is yes; false without a terminal. */
  public static boolean agrees(PrintWriter out, String question) {
    if (!Terminal.isAttached()) {
      return false;
    }
    out.print(question + " [y/N] ");
    out.flush();
    return isYes(String.valueOf(Objects.requireNonNull(System.console()).readLine()));
  }

  /** Asks on /dev/tty, because Java has no console while the output is redirected. */
  private boolean agreesOnTty(String question) {
    previewWriter().flush();
    try (RandomAccessFile terminal = new RandomAccessFile("/dev/tty", "rw")) {
      terminal.write((question + " [y/N] ").getBytes(StandardCharsets.UTF_8));
      return isYes(String.valueOf(terminal.readLine()));
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean isYes(String answer) {
    return answer.strip().matches("(?i)y|yes");
  }
}
