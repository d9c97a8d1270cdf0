package io.skep.access;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How much of the past a client may see: its own affairs, and what happened to objects while it
 * might read them.
 */
public record Sight(String subject, Rights rights) {
  /** That of an admin. */
  public static final Sight ALL = new Sight("", Rights.ALL);

  /** What it takes to see all events. */
  public static final Action WHOLE_HISTORY = new Action(Verb.READ, Kind.HISTORY);

  private static final List<Kind> OBJECTS =
      List.of(Kind.SERVICE, Kind.NODE, Kind.NETWORK, Kind.SECRET, Kind.CONFIG, Kind.CLUSTER_VOLUME);

  /** Whether nothing is hidden. */
  public boolean isWhole() {
    return rights.allow(WHOLE_HISTORY);
  }

  /** Whether there may be an object whose history it includes. */
  public boolean hasAnyObject() {
    return Stream.concat(OBJECTS.stream(), Stream.of(Kind.HISTORY))
        .anyMatch(kind -> rights.allowSome(new Action(Verb.READ, kind)));
  }

  /** The one rule for all events and past states. */
  public boolean sees(Topic topic) {
    return subject.equals(topic.owner())
        || rights.allow(new Action(Verb.READ, topic.kind(), topic.labels()))
        || rights.allow(new Action(Verb.READ, Kind.HISTORY, topic.labels()));
  }

  /** Whether it includes an object while that has these labels; null stands for none. */
  public boolean reads(Kind kind, @Nullable Map<String, String> labels) {
    return sees(Topic.of(kind, labels == null ? Map.of() : labels));
  }
}
