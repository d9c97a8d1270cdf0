package io.skep.command;

import io.skep.entity.refusal.CommandRefused;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.display.PlainText;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Records refused commands in the log, but repeated ones only once a minute with their count, so
 * that a client in a loop cannot fill the disk. Thread-safe.
 */
public final class RateLimitedRefusalLog implements RefusalLog {
  /** How long identical refusals are counted before their count is recorded. */
  static final Duration PERIOD = Duration.ofMinutes(1);

  /** How many distinct refusals of a client are recorded per period; others are only counted. */
  static final int MAX_DISTINCT = 100;

  /** Limits the recorded name and reason, because both may come from a client. */
  static final int MAX_TEXT_LENGTH = 2_000;

  private static final String OVERFLOW_REASON =
      "more commands were refused than are recorded each minute";

  private record Refusal(Principal principal, String kind, String target, String reason) {}

  /** The repeats of a refusal since it was last recorded. */
  private record Repeated(Meta last, long count) {}

  private final BiConsumer<CommandRefused, Meta> recorder;
  private final Map<Refusal, Repeated> recent = new LinkedHashMap<>();
  private Instant periodStart = Instant.EPOCH;

  /** {@code recorder} writes an event, and must not block. */
  public RateLimitedRefusalLog(BiConsumer<CommandRefused, Meta> recorder) {
    this.recorder = recorder;
  }

  @Override
  public synchronized void recordRefusal(Meta meta, EntityKind kind, String id, String reason) {
    recordRepeated(meta.time());
    Refusal exact = new Refusal(meta.principal(), kind.toString(), truncate(id), truncate(reason));
    Refusal refusal =
        recent.containsKey(exact) || countDistinct(meta.principal()) < MAX_DISTINCT
            ? exact
            : new Refusal(meta.principal(), kind.toString(), "", OVERFLOW_REASON);
    Repeated before = recent.get(refusal);
    if (before == null) {
      recent.put(refusal, new Repeated(meta, 0));
      record(refusal, meta, null);
    } else {
      recent.put(refusal, new Repeated(meta, before.count() + 1));
    }
  }

  private static String truncate(String text) {
    return PlainText.shortened(text, MAX_TEXT_LENGTH + 1);
  }

  private long countDistinct(Principal principal) {
    return recent.keySet().stream().filter(each -> each.principal().equals(principal)).count();
  }

  /** Records the counts of repeated refusals, if the period has ended. Called regularly. */
  public synchronized void recordRepeated(Instant now) {
    // Uses abs() because commands arrive slightly out of order, while a time long before the period
    // means that the clock was set back.
    if (Duration.between(periodStart, now).abs().compareTo(PERIOD) < 0) {
      return;
    }
    List<Map.Entry<Refusal, Repeated>> ended = List.copyOf(recent.entrySet());
    recent.clear();
    periodStart = now;
    for (Map.Entry<Refusal, Repeated> each : ended) {
      if (each.getValue().count() > 0) {
        record(each.getKey(), each.getValue().last(), each.getValue().count());
      }
    }
  }

  private void record(Refusal refusal, Meta meta, @Nullable Long count) {
    recorder.accept(
        new CommandRefused(refusal.kind(), refusal.target(), refusal.reason(), count), meta);
  }
}
