package io.skep.cli.output;

import io.skep.model.display.PlainText;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * The writer for all command output. It escapes terminal control characters, because much of the
 * output was written by other users.
 *
 * <p>{@code println} also escapes line feeds, and so does {@code printf} in its arguments. {@code
 * print} keeps them, for documents such as YAML. With {@code --json} all methods keep them, because
 * JSON already escapes those in strings.
 */
public final class Terminal extends PrintWriter {
  private static final int S_IFMT = 0170000;
  private static final int S_IFIFO = 0010000;
  private static final int S_IFSOCK = 0140000;

  private final PrintWriter raw;
  private final boolean isJson;

  private Terminal(PrintWriter raw, boolean isJson) {
    super(new EscapingWriter(raw), true);
    this.raw = raw;
    this.isJson = isJson;
  }

  /** Prints the help if requested, or else runs the command with escaped output. */
  public static int run(ParseResult parsed) {
    Integer helpExitCode = CommandLine.executeHelpRequest(parsed);
    if (helpExitCode != null) {
      return helpExitCode;
    }
    CommandLine skep = parsed.commandSpec().commandLine();
    boolean isJson =
        parsed.asCommandLineList().stream()
            .anyMatch(command -> command.getParseResult().matchedOptionValue("--json", false));
    skep.setOut(new Terminal(raw(skep.getOut()), isJson));
    skep.setErr(new Terminal(raw(skep.getErr()), false));
    try {
      return new CommandLine.RunLast().execute(parsed);
    } finally {
      skep.getOut().flush();
      skep.getErr().flush();
    }
  }

  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null if output is redirected.
  public static boolean isAttached() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }

  /** Whether writing to stdout failed, other than by a closed pipe, as after {@code head}. */
  public static boolean hasLostOutput() {
    try {
      return System.out.checkError()
          && !Set.of(S_IFIFO, S_IFSOCK)
              .contains((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & S_IFMT);
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns the writer for human-readable text: stderr with {@code --json}, else stdout. */
  public static PrintWriter textWriter(CommandSpec command) {
    PrintWriter out = command.commandLine().getOut();
    return out instanceof Terminal terminal && terminal.isJson
        ? command.commandLine().getErr()
        : out;
  }

  /** Returns the underlying writer, which does not escape. */
  public static PrintWriter raw(PrintWriter out) {
    return out instanceof Terminal terminal ? terminal.raw : out;
  }

  @Override
  public void println(@Nullable String line) {
    super.println(isJson ? line : PlainText.line(String.valueOf(line)));
  }

  @Override
  public void println(@Nullable Object line) {
    println(String.valueOf(line));
  }

  @Override
  @SuppressWarnings("AnnotateFormatMethod") // The overridden method already counts as one.
  public PrintWriter format(String format, @Nullable Object... arguments) {
    return format(Locale.getDefault(Locale.Category.FORMAT), format, arguments);
  }

  @Override
  public PrintWriter format(Locale locale, String format, @Nullable Object... arguments) {
    return super.format(locale, format, Stream.of(arguments).map(Terminal::escaped).toArray());
  }

  private static Object escaped(@Nullable Object argument) {
    String text = String.valueOf(argument);
    String line = PlainText.line(text);
    return argument != null && line.equals(text) ? argument : line;
  }

  @Override
  public boolean checkError() {
    return raw.checkError();
  }

  private static final class EscapingWriter extends Writer {
    private final PrintWriter raw;

    EscapingWriter(PrintWriter raw) {
      this.raw = raw;
    }

    @Override
    public void write(char[] characters, int offset, int length) {
      raw.write(PlainText.lines(new String(characters, offset, length)));
    }

    @Override
    public void flush() {
      raw.flush();
    }

    @Override
    public void close() {
      raw.close();
    }
  }
}
