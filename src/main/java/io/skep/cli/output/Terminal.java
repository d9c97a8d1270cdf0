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
 * The output of every command. Much of what commands print was written by other users, so nothing
 * passes that a terminal would act on.
 *
 * <p>{@code println} prints one line, and escapes any line feed in it; so does {@code printf} with
 * its arguments. {@code print} is for documents, such as YAML or a certificate, and keeps their
 * line feeds. With {@code --json} all methods keep them, as JSON has escaped those in its strings.
 */
public final class Terminal extends PrintWriter {
  private static final int S_IFMT = 0170000;
  private static final int S_IFIFO = 0010000;
  private static final int S_IFSOCK = 0140000;

  private final PrintWriter raw;
  private final boolean isJson;

  private Terminal(PrintWriter raw, boolean isJson) {
    super(new Escaping(raw), true);
    this.raw = raw;
    this.isJson = isJson;
  }

  /** Prints the help if it was asked for, and else runs the command with escaped output. */
  public static int run(ParseResult parsed) {
    Integer helped = CommandLine.executeHelpRequest(parsed);
    if (helped != null) {
      return helped;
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

  /** Whether the process runs on a terminal. */
  @SuppressWarnings("SystemConsoleNull") // JDK 25 has no console again if output is redirected.
  public static boolean isAttached() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }

  /** Whether output was lost, other than by a reader that has ended early, as {@code head} does. */
  public static boolean hasLostOutput() {
    try {
      return System.out.checkError()
          && !Set.of(S_IFIFO, S_IFSOCK)
              .contains((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & S_IFMT);
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns where text for people goes: with {@code --json}, that is the standard error. */
  public static PrintWriter text(CommandSpec command) {
    PrintWriter out = command.commandLine().getOut();
    return out instanceof Terminal terminal && terminal.isJson
        ? command.commandLine().getErr()
        : out;
  }

  /** Returns the writer below, for what must pass unchanged. */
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
  @SuppressWarnings("AnnotateFormatMethod") // The method that it overrides is known as one.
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

  private static final class Escaping extends Writer {
    private final PrintWriter raw;

    Escaping(PrintWriter raw) {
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
