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
  private static final int MAX_BURST = 10;
  private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long TRACE_PERIOD_NANOS = Duration.ofHours(1).toNanos();
  private static final int MAX_KINDS = 1_000;
  private static final int MAX_CAUSE_DEPTH = 20;
  private static final int MAX_KIND_LENGTH = 200;
  private static final Pattern WORD = Pattern.compile("\\S+");

  /** Set while the filter itself logs. */
  private static final ScopedValue<Boolean> IS_LOGGING = ScopedValue.newInstance();

  private final LongSupplier nanoTime;
  private final Executor afterPeriod;
  private final Map<Kind, Bucket> kinds = new LinkedHashMap<>();

  private record Kind(String logger, Level level, String text, String thrown) {}

  private enum Verdict {
    LOG_IN_FULL,
    WITHOUT_TRACE,
    SUPPRESS
  }

  private static final class Bucket {
    long tokens = MAX_BURST;
    long refilledAt;
    long nextTraceAt;
    long suppressed;
    long lastSuppressedAt;
    String lastLine = "";

    Bucket(long now) {
      refilledAt = now;
      nextTraceAt = now;
    }

    void refill(long now) {
      long periods = (now - refilledAt) / PERIOD_NANOS;
      refilledAt += periods * PERIOD_NANOS;
      tokens = Math.min(MAX_BURST, tokens + periods);
    }
  }

  RepeatedMessages(LongSupplier nanoTime, Executor afterPeriod) {
    this.nanoTime = nanoTime;
    this.afterPeriod = afterPeriod;
  }

  static void install(LoggerContext context) {
    Executor later =
        CompletableFuture.delayedExecutor(
            PERIOD_NANOS, TimeUnit.NANOSECONDS, Thread::startVirtualThread);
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
      @Nullable Throwable explicitThrown) {
    Level threshold = logger.getEffectiveLevel();
    if (format == null
        || !level.isGreaterOrEqual(threshold)
        || !threshold.isGreaterOrEqual(Level.INFO)
        || IS_LOGGING.isBound()) {
      return FilterReply.NEUTRAL;
    }
    FormattingTuple message = MessageFormatter.arrayFormat(format, arguments);
    Throwable thrown = explicitThrown != null ? explicitThrown : message.getThrowable();
    String text = message.getMessage();
    // A format such as "{}: {}" says nothing about the kind.
    String template = format.chars().anyMatch(Character::isLetter) ? format : text;
    Kind kind =
        new Kind(
            logger.getName(),
            level,
            level.isGreaterOrEqual(Level.WARN)
                ? withoutNumbers(truncate(template))
                : Integer.toHexString(text.hashCode()),
            thrown == null ? "" : thrown.getClass().getName());
    String line = thrown == null ? text : text + ": " + rootCause(thrown);
    return switch (count(kind, logger, line)) {
      case LOG_IN_FULL -> FilterReply.NEUTRAL;
      case SUPPRESS -> FilterReply.DENY;
      case WITHOUT_TRACE -> {
        log(logger, level, line);
        yield FilterReply.DENY;
      }
    };
  }

  private synchronized Verdict count(Kind kind, Logger logger, String line) {
    long now = nanoTime.getAsLong();
    Bucket existing = kinds.remove(kind); // put back last, so that the least recent kind is evicted
    Bucket bucket = existing == null ? new Bucket(now) : existing;
    kinds.put(kind, bucket);
    if (kinds.size() > MAX_KINDS) {
      kinds.remove(kinds.keySet().iterator().next());
    }
    bucket.refill(now);
    if (bucket.tokens <= 0 || bucket.suppressed > 0) {
      bucket.lastLine = line;
      bucket.lastSuppressedAt = now;
      if (bucket.suppressed++ == 0) {
        afterPeriod.execute(() -> log(logger, kind.level(), summary(bucket)));
      }
      return Verdict.SUPPRESS;
    }
    bucket.tokens--;
    if (now - bucket.nextTraceAt < 0 && !kind.thrown().isEmpty()) {
      return Verdict.WITHOUT_TRACE;
    }
    bucket.nextTraceAt = now + TRACE_PERIOD_NANOS;
    return Verdict.LOG_IN_FULL;
  }

  private synchronized String summary(Bucket bucket) {
    bucket.refill(nanoTime.getAsLong());
    bucket.tokens = Math.max(0, bucket.tokens - 1);
    long suppressed = bucket.suppressed;
    bucket.suppressed = 0;
    long age = TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - bucket.lastSuppressedAt);
    String count =
        suppressed == 1 ? "" : " (the last of %d such messages in a minute)".formatted(suppressed);
    return "%s%s (%d s ago)".formatted(bucket.lastLine, count, age);
  }

  private static void log(Logger logger, Level level, String line) {
    ScopedValue.where(IS_LOGGING, true)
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

  private static String truncate(String text) {
    return text.substring(0, Math.min(text.length(), MAX_KIND_LENGTH));
  }

  private static String withoutNumbers(String text) {
    return WORD.matcher(text)
        .replaceAll(word -> word.group().chars().anyMatch(Character::isDigit) ? "#" : "$0");
  }

  private static String rootCause(Throwable thrown) {
    Throwable root = thrown;
    for (int depth = 0; depth < MAX_CAUSE_DEPTH && root.getCause() != null; depth++) {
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
