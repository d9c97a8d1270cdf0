package io.skep.testbed;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Keeps the last lines of the daemons and the last answers to a test, and adds the lines to each
 * failure. They are kept in memory, because a test deletes its hosts before its failure is
 * reported.
 */
public final class Diagnostics
    implements BeforeAllCallback,
        TestExecutionExceptionHandler,
        LifecycleMethodExecutionExceptionHandler {
  private static final int MAX_DAEMONS = 8;
  private static final int MAX_LINES = 20;
  private static final int MAX_LINE_LENGTH = 300;
  private static final int MAX_ANSWERS = 3;
  private static final int MAX_ANSWER_LENGTH = 2000;
  private static final String HEADING = "the last lines of ";

  /** The lines by the name of the daemon. The daemon that wrote last is last. */
  private static final SequencedMap<String, Deque<String>> LINES = new LinkedHashMap<>();

  private static final ThreadLocal<Deque<Object>> ANSWERS =
      ThreadLocal.withInitial(ArrayDeque::new);

  /** Collects the log of the daemons that run in this JVM; see {@code logback-test.xml}. */
  public static final class Appender extends AppenderBase<ILoggingEvent> {
    @Override
    protected void append(ILoggingEvent event) {
      LocalTime time = LocalTime.ofInstant(event.getInstant(), ZoneOffset.UTC);
      addLine("this JVM", time + " " + event.getLevel() + " " + event.getFormattedMessage());
    }
  }

  static synchronized void addLine(String daemon, String line) {
    Deque<String> lines = LINES.getOrDefault(daemon, new ArrayDeque<>());
    addLimited(lines, shorten(line, MAX_LINE_LENGTH), MAX_LINES);
    LINES.putLast(daemon, lines);
    if (LINES.size() > MAX_DAEMONS) {
      LINES.pollFirstEntry();
    }
  }

  /** Records the result of a command or request of this thread, and returns it. */
  public static <T> T answer(T answer) {
    addLimited(ANSWERS.get(), answer, MAX_ANSWERS);
    return answer;
  }

  static void forgetAnswers() {
    ANSWERS.get().clear();
  }

  static String answers() {
    StringBuilder text = new StringBuilder();
    ANSWERS
        .get()
        .forEach(it -> text.append("\nlast answer: " + shorten("" + it, MAX_ANSWER_LENGTH)));
    return text.toString();
  }

  static synchronized String ofDaemons() {
    StringBuilder text = new StringBuilder();
    LINES.forEach(
        (name, lines) -> text.append("\n" + HEADING + name + ":\n  " + String.join("\n  ", lines)));
    return text.toString();
  }

  private static <T> void addLimited(Deque<T> items, T item, int max) {
    items.addLast(item);
    if (items.size() > max) {
      items.removeFirst();
    }
  }

  private static String shorten(String text, int max) {
    return text.length() <= max ? text : text.substring(0, max) + "...";
  }

  private static Throwable withLines(Throwable failure) {
    String lines = ofDaemons();
    if (!lines.isEmpty() && !String.valueOf(failure.getMessage()).contains(HEADING)) {
      Throwable note = new Throwable(lines);
      note.setStackTrace(new StackTraceElement[0]);
      failure.addSuppressed(note);
    }
    return failure;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    synchronized (Diagnostics.class) {
      LINES.clear();
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withLines(failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withLines(failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withLines(failure);
  }
}
