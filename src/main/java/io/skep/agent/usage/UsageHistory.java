package io.skep.agent.usage;

import io.skep.protocol.AgentQuestion;
import io.skep.protocol.UsageReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The recent CPU and memory usage of each service slot on this node. The tasks of a slot share one
 * ring buffer, so that a crash loop takes no more memory than a long-running task. A tick is a time
 * divided by the sampling interval. Thread-safe.
 */
final class UsageHistory {
  /** Each slot takes 6 kB. */
  private static final int MOST_SLOTS = 1000;

  record Key(String service, long slot) {}

  private record Kept(String task, UsageRing ring) {}

  private final long interval;

  /** Ordered from least to most recently sampled. */
  private final SequencedMap<Key, Kept> slots = new LinkedHashMap<>();

  UsageHistory(Duration interval) {
    this.interval = interval.toMillis();
  }

  synchronized void add(Key key, String task, long tick, float cores, float bytes) {
    Kept old = slots.get(key);
    UsageRing ring = old == null ? new UsageRing(tick) : old.ring();
    ring.add(tick, cores, bytes);
    slots.putLast(key, new Kept(task, ring));
    if (slots.size() > MOST_SLOTS) {
      slots.pollFirstEntry();
    }
  }

  /** Removes the slots without recent samples, and those sampled before the clock went back. */
  synchronized void tidy(long tick) {
    slots
        .values()
        .removeIf(each -> each.ring().last() > tick || each.ring().last() < tick - UsageRing.TICKS);
  }

  /**
   * Builds the response to a manager's usage query.
   *
   * @param now this node's time in milliseconds; if the manager's differs by whole intervals, the
   *     samples are shifted to match
   */
  synchronized UsageReport report(AgentQuestion.ReadUsage asked, long now) {
    long end = asked.end() + (now - asked.now()) / interval * interval;
    long oldest = Math.floorDiv(end - asked.points() * asked.step(), interval);
    Function<UsageRing, UsageReport.Points> points =
        ring -> ring.points(interval, end, asked.step(), asked.points());
    Set<String> named = Set.copyOf(asked.services());
    UsageRing total = new UsageRing(oldest);
    Map<String, UsageRing> services = new TreeMap<>();
    List<UsageReport.Series> series = new ArrayList<>();
    slots
        .reversed()
        .forEach(
            (key, kept) -> {
              boolean isNamed = named.contains(key.service());
              if (kept.ring().last() <= oldest || (asked.slots() > 0 && !isNamed)) {
                return;
              }
              total.addAll(kept.ring());
              if (asked.slots() == 0) {
                services
                    .computeIfAbsent(isNamed ? key.service() : "", _ -> new UsageRing(oldest))
                    .addAll(kept.ring());
              } else if (series.size() < asked.slots()) {
                series.add(
                    new UsageReport.Series(
                        key.service(), key.slot(), kept.task(), points.apply(kept.ring())));
              }
            });
    services.forEach(
        (id, ring) -> series.add(new UsageReport.Series(id, 0, "", points.apply(ring))));
    return new UsageReport(series, points.apply(total));
  }
}
