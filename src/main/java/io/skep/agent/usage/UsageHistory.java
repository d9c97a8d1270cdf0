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
 * The recent CPU and memory usage of each service slot (replica) on this node. The tasks of a slot
 * share one ring buffer, so that a crash loop takes no more memory than a long-running task. A tick
 * is a time divided by the sampling interval. Thread-safe.
 */
final class UsageHistory {
  /** Each slot takes 6 kB. */
  private static final int MAX_SLOTS = 1000;

  record Key(String service, long slot) {}

  private record SlotHistory(String task, UsageRing ring) {}

  private final long intervalMillis; // between samples, in milliseconds

  /** Ordered from least to most recently sampled. */
  private final SequencedMap<Key, SlotHistory> slots = new LinkedHashMap<>();

  UsageHistory(Duration intervalMillis) {
    this.intervalMillis = intervalMillis.toMillis();
  }

  synchronized void add(Key key, String task, long tick, float cores, float bytes) {
    SlotHistory old = slots.get(key);
    UsageRing ring = old == null ? new UsageRing(tick) : old.ring();
    ring.add(tick, cores, bytes);
    slots.putLast(key, new SlotHistory(task, ring));
    if (slots.size() > MAX_SLOTS) {
      slots.pollFirstEntry();
    }
  }

  /** Removes the slots without recent samples, and those sampled before the clock went back. */
  synchronized void evictStale(long tick) {
    slots
        .values()
        .removeIf(
            each ->
                each.ring().lastTick() > tick || each.ring().lastTick() < tick - UsageRing.TICKS);
  }

  /**
   * Answers a manager's query, with a series per slot, or per service if it asks for 0 slots. If
   * the manager's clock differs from ours by whole intervals, the samples are shifted to match.
   */
  synchronized UsageReport report(AgentQuestion.ReadUsage query, long nowMillis) {
    long end = query.end() + (nowMillis - query.now()) / intervalMillis * intervalMillis;
    long oldestTick = Math.floorDiv(end - query.points() * query.step(), intervalMillis);
    Function<UsageRing, UsageReport.Points> points =
        ring -> ring.downsample(intervalMillis, end, query.step(), query.points());
    Set<String> requested = Set.copyOf(query.services());
    UsageRing total = new UsageRing(oldestTick); // also counts those without their own series
    Map<String, UsageRing> services = new TreeMap<>();
    List<UsageReport.Series> series = new ArrayList<>();
    slots
        .reversed()
        .forEach(
            (key, history) -> {
              boolean isRequested = requested.contains(key.service());
              if (history.ring().lastTick() <= oldestTick || (query.slots() > 0 && !isRequested)) {
                return;
              }
              total.addAll(history.ring());
              if (query.slots() == 0) {
                services
                    .computeIfAbsent(
                        isRequested ? key.service() : "", _ -> new UsageRing(oldestTick))
                    .addAll(history.ring());
              } else if (series.size() < query.slots()) {
                series.add(
                    new UsageReport.Series(
                        key.service(), key.slot(), history.task(), points.apply(history.ring())));
              }
            });
    services.forEach(
        (id, ring) -> series.add(new UsageReport.Series(id, 0, "", points.apply(ring))));
    return new UsageReport(series, points.apply(total));
  }
}
