package io.skep.access;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of the event history that a client may see: events that it owns, such as its refused
 * requests, and events of objects that it had the right to read at the time.
 *
 * @param subject the client's identity
 */
public record Sight(String subject, Rights rights) {
  /** The visibility of an administrator. */
  public static final Sight ALL = new Sight("", Rights.ALL);

  /** The action that permits seeing all events. */
  public static final Action WHOLE_HISTORY = new Action(Verb.READ, Kind.HISTORY);

  private static final List<Kind> OBJECTS =
      List.of(Kind.SERVICE, Kind.NODE, Kind.NETWORK, Kind.SECRET, Kind.CONFIG, Kind.CLUSTER_VOLUME);

  public boolean isWhole() {
    return rights.allow(WHOLE_HISTORY);
  }

  /** Whether the client may see the history of at least one possible object. */
  public boolean hasAnyObject() {
    return Stream.concat(OBJECTS.stream(), Stream.of(Kind.HISTORY))
        .anyMatch(kind -> rights.allowSome(new Action(Verb.READ, kind)));
  }

  /** Whether an event or past state with this topic is visible. All such checks end up here. */
  public boolean sees(Topic topic) {
    return subject.equals(topic.owner())
        || rights.allow(new Action(Verb.READ, topic.kind(), topic.labels()))
        || rights.allow(new Action(Verb.READ, Kind.HISTORY, topic.labels()));
  }

  /** Whether an object is visible while it has these labels; null means no labels. */
  public boolean reads(Kind kind, @Nullable Map<String, String> labels) {
    return sees(Topic.of(kind, labels == null ? Map.of() : labels));
  }
}
