package io.skep.simulation;

import io.skep.journal.EventSerializer;
import io.skep.model.Recorded;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.checkpoint.ViewFormat;
import io.skep.testdata.RemovedHistory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that the view can be restored from the log, with exactly the same content. */
final class Replay {
  private static final EventSerializer FORM = new EventSerializer();

  private Replay() {}

  /**
   * Applies the log to an empty view and compares the result.
   *
   * @param throughBytes whether to encode and decode the events as in the journal
   */
  static void check(List<LoggedEvent> log, SwarmView live, boolean throughBytes) {
    List<LoggedEvent> read = throughBytes ? throughBytes(log) : log;
    byte[] anew = bytes(SwarmView.empty().applyAll(read));
    byte[] known = bytes(live);
    int differ = Arrays.mismatch(anew, known);
    Laws.hold(
        "replay of the log equals the live view",
        differ < 0,
        "at byte",
        differ,
        excerpt(anew, differ),
        "instead of",
        excerpt(known, differ));
    if (throughBytes) {
      Laws.hold("a checkpoint contains the whole view", stored(live).equals(live));
    }
  }

  /** Removes the history before a random event, and compares the views from there on. */
  static void checkRetention(List<LoggedEvent> log, Chance chance) {
    int horizon = 1 + chance.below(log.size());
    int known = chance.below(horizon);
    List<LoggedEvent> left = RemovedHistory.of(log, horizon);
    SwarmView before = SwarmView.empty().applyAll(log.subList(0, known));
    SwarmView then = before.applyAll(log.subList(known, horizon));
    Laws.hold(
        "the view is exact at the horizon of the retention",
        SwarmView.empty().applyAll(left.subList(0, horizon)).equals(then),
        horizon);
    Laws.hold(
        "an earlier view becomes exact at the horizon of the retention",
        before.applyAll(left.subList(known, horizon)).equals(then),
        horizon,
        known);
    List<LoggedEvent> mixed = new ArrayList<>(left.subList(0, horizon));
    for (int at = known; at < (known + horizon) / 2; at++) {
      if (left.get(at).derived() == null) {
        mixed.set(at, log.get(at));
      }
    }
    Laws.hold(
        "events that a repair has put back with their content do not change the view at the horizon",
        SwarmView.empty().applyAll(mixed).equals(then),
        horizon,
        known);
  }

  private static SwarmView stored(SwarmView view) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try {
      ViewFormat.write(view, file);
      return ViewFormat.read(new ByteArrayInputStream(file.toByteArray()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String excerpt(byte[] text, int at) {
    int from = Math.max(0, at - 200);
    return new String(text, from, Math.min(text.length - from, 400), StandardCharsets.UTF_8);
  }

  private static List<LoggedEvent> throughBytes(List<LoggedEvent> log) {
    List<LoggedEvent> read = new ArrayList<>();
    for (LoggedEvent event : log) {
      try {
        byte[] bytes = FORM.toBinary(event.recorded());
        Recorded<?> back = (Recorded<?>) FORM.fromBinary(bytes, FORM.manifest(event.recorded()));
        read.add(new LoggedEvent(event.index(), event.persistenceId(), back));
      } catch (NotSerializableException e) {
        throw new IllegalStateException(e);
      }
    }
    return read;
  }

  /** Returns the whole content of a view, in a fixed order. */
  private static byte[] bytes(SwarmView view) {
    StringBuilder text = new StringBuilder().append(view.index()).append(view.cluster());
    for (Map<?, ?> part :
        List.of(
            view.nodes(),
            view.services(),
            view.tasks(),
            view.serviceNames(),
            view.restarts(),
            view.removals())) {
      Map<String, String> sorted = new TreeMap<>();
      part.forEach(
          (key, value) ->
              sorted.put(
                  key.toString(),
                  value instanceof Map<?, ?> map
                      ? new TreeMap<>(keyed(map)).toString()
                      : value.toString()));
      text.append(sorted);
    }
    view.tasksByService()
        .forEach((id, tasks) -> text.append(tasks.stream().sorted().toList().hashCode()));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static Map<String, String> keyed(Map<?, ?> map) {
    Map<String, String> keyed = new TreeMap<>();
    map.forEach((key, value) -> keyed.put(key.toString(), value.toString()));
    return keyed;
  }
}
