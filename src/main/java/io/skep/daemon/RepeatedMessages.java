package io.skep.daemon;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * Rate-limits repeated log messages, so that a persistent failure does not flood the log, which is
 * often on the very disk that is full. Ten messages of a kind pass; after that, only the last of
 * each minute is logged, with a count. The stack trace of a kind is logged once per hour.
 *
 * <p>Warnings and errors are of the same kind if they differ only in their arguments, or in words
 * that contain digits, because libraries log preformatted text. Other messages must be equal. The
 * filter applies to all loggers in any configuration, except those at level DEBUG. Thread-safe.
 */
final class RepeatedMessages extends TurboFilter implements LoggerContextListener {
  private static final int BURST = 10;
  private static final long PERIOD = Duration.ofMinutes(1).toNanos();
  private static final long TRACE_PERIOD = Duration.ofHours(1).toNanos();
  private static final int MOST_KINDS = 1_000;
  private static final int MOST_CAUSES = 20;
  private static final int LONGEST_KIND = 200;
  private static final Pattern WORD = Pattern.compile("\\S+");

  /** Set while the filter itself logs. */
  private static final ScopedValue<Boolean> OWN = ScopedValue.newInstance();

  private final LongSupplier nanos;
  private final Executor inAMinute;
  private final Map<Kind, Series> kinds = new LinkedHashMap<>();

  private record Kind(String logger, Level level, String text, String thrown) {}

  private enum Verdict {
    WHOLE,
    WITHOUT_TRACE,
    COUNTED
  }

  private static final class Series {
    long allowed = BURST;
    long countedAt;
    long nextTrace;
    long held;
    long heldAt;
    String last = "";

    Series(long now) {
      countedAt = now;
      nextTrace = now;
    }

    void renew(long now) {
      long periods = (now - countedAt) / PERIOD;
      countedAt += periods * PERIOD;
      allowed = Math.min(BURST, allowed + periods);
    }
  }

  RepeatedMessages(LongSupplier nanos, Executor inAMinute) {
    this.nanos = nanos;
    this.inAMinute = inAMinute;
  }

  static void install(LoggerContext context) {
    Executor later =
        CompletableFuture.delayedExecutor(PERIOD, TimeUnit.NANOSECONDS, Thread::startVirtualThread);
    new RepeatedMessages(System::nanoTime, later).installIn(context);
  }

  void installIn(LoggerContext context) {
    context.addListener(this);
    onReset(context);
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable given) {
    Level least = logger.getEffectiveLevel();
    if (format == null
        || !level.isGreaterOrEqual(least)
        || !least.isGreaterOrEqual(Level.INFO)
        || OWN.isBound()) {
      return FilterReply.NEUTRAL;
    }
    FormattingTuple message = MessageFormatter.arrayFormat(format, arguments);
    Throwable thrown = given != null ? given : message.getThrowable();
    String text = message.getMessage();
    // A format such as "{}: {}" says nothing about the kind.
    String form = format.chars().anyMatch(Character::isLetter) ? format : text;
    Kind kind =
        new Kind(
            logger.getName(),
            level,
            level.isGreaterOrEqual(Level.WARN)
                ? withoutNumbers(cut(form))
                : Integer.toHexString(text.hashCode()),
            thrown == null ? "" : thrown.getClass().getName());
    String line = thrown == null ? text : text + ": " + root(thrown);
    return switch (count(kind, logger, line)) {
      case WHOLE -> FilterReply.NEUTRAL;
      case COUNTED -> FilterReply.DENY;
      case WITHOUT_TRACE -> {
        log(logger, level, line);
        yield FilterReply.DENY;
      }
    };
  }

  private synchronized Verdict count(Kind kind, Logger logger, String line) {
    long now = nanos.getAsLong();
    Series series = kinds.remove(kind);
    Series its = series == null ? new Series(now) : series;
    kinds.put(kind, its);
    if (kinds.size() > MOST_KINDS) {
      kinds.remove(kinds.keySet().iterator().next());
    }
    its.renew(now);
    if (its.allowed <= 0 || its.held > 0) {
      its.last = line;
      its.heldAt = now;
      if (its.held++ == 0) {
        inAMinute.execute(() -> log(logger, kind.level(), summary(its)));
      }
      return Verdict.COUNTED;
    }
    its.allowed--;
    if (now - its.nextTrace < 0 && !kind.thrown().isEmpty()) {
      return Verdict.WITHOUT_TRACE;
    }
    its.nextTrace = now + TRACE_PERIOD;
    return Verdict.WHOLE;
  }

  private synchronized String summary(Series series) {
    series.renew(nanos.getAsLong());
    series.allowed = Math.max(0, series.allowed - 1);
    long held = series.held;
    series.held = 0;
    long age = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - series.heldAt);
    String count = held == 1 ? "" : " (the last of %d such messages in a minute)".formatted(held);
    return "%s%s (%d s ago)".formatted(series.last, count, age);
  }

  private static void log(Logger logger, Level level, String line) {
    ScopedValue.where(OWN, true)
        .run(
            () ->
                logger.log(
                    null,
                    Logger.FQCN,
                    Level.toLocationAwareLoggerInteger(level),
                    line,
                    null,
                    null));
  }

  private static String cut(String text) {
    return text.substring(0, Math.min(text.length(), LONGEST_KIND));
  }

  private static String withoutNumbers(String text) {
    return WORD.matcher(text)
        .replaceAll(word -> word.group().chars().anyMatch(Character::isDigit) ? "#" : "$0");
  }

  private static String root(Throwable thrown) {
    Throwable root = thrown;
    for (int depth = 0; depth < MOST_CAUSES && root.getCause() != null; depth++) {
      root = root.getCause();
    }
    return root.toString();
  }

  /** Installs the filter again, because Logback drops its filters when it reloads. */
  @Override
  public void onReset(LoggerContext context) {
    start();
    context.addTurboFilter(this);
  }

  @Override
  public boolean isResetResistant() {
    return true;
  }

  @Override
  public void onStart(LoggerContext context) {}

  @Override
  public void onStop(LoggerContext context) {}

  @Override
  public void onLevelChange(Logger logger, Level level) {}
}
