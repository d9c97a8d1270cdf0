package io.skep.access;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of the event history that a client (the subject) may see: events that it owns, such as
 * its refused requests, and events of objects that it had the right to read at the time.
 */
public record HistoryVisibility(String subject, Rights rights) {
  public static final HistoryVisibility ALL = new HistoryVisibility("", Rights.ALL);

  public static final Action READ_ALL_HISTORY = new Action(Verb.READ, Kind.HISTORY);

  private static final List<Kind> OBJECT_KINDS =
      List.of(Kind.SERVICE, Kind.NODE, Kind.NETWORK, Kind.SECRET, Kind.CONFIG, Kind.CLUSTER_VOLUME);

  public boolean isUnrestricted() {
    return rights.allows(READ_ALL_HISTORY);
  }

  /** Whether the client may see the history of at least one possible object. */
  public boolean canSeeAnyObject() {
    return Stream.concat(OBJECT_KINDS.stream(), Stream.of(Kind.HISTORY))
        .anyMatch(kind -> rights.allowsOnSome(new Action(Verb.READ, kind)));
  }

  /** All checks end up here. A topic is an event's object kind, labels and owner. */
  public boolean canSee(Topic topic) {
    return subject.equals(topic.owner())
        || rights.allows(new Action(Verb.READ, topic.kind(), topic.labels()))
        || rights.allows(new Action(Verb.READ, Kind.HISTORY, topic.labels()));
  }

  /** Whether an object is visible while it has these labels; null means no labels. */
  public boolean canSeeObject(Kind kind, @Nullable Map<String, String> labels) {
    return canSee(Topic.of(kind, labels == null ? Map.of() : labels));
  }
}
