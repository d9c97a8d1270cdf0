package io.skep.api.record;

import java.util.Arrays;

/** How the requests of a route get into the log: a column of {@code routes.txt}. */
public enum Recording {
  /** The events of the swarm's object that it changes name its principal. */
  EVENTS("events"),
  /** It changes something of one node, which records the request with its outcome. */
  REQUEST("request"),
  /** As {@link #EVENTS} if it is about the swarm, and as {@link #REQUEST} if about one node. */
  EITHER("either"),
  /** It leads into a container. */
  ENTRY("entry"),
  /** It starts a one-off task, which the leader records before it creates it. */
  RUN("run"),
  /** Its answer has keys, tokens or a copy of data. It is recorded if it has handed them out. */
  HANDOUT("handout"),
  /** Not recorded, as it changes nothing and hands out none of these. */
  READ("no:read"),
  /** Not recorded, as it is a step of an exec, an attach or a sign-in, which is recorded. */
  STEP("no:step");

  private final String cell;

  Recording(String cell) {
    this.cell = cell;
  }

  /** Reads a cell of the table; throws {@link IllegalArgumentException} for an unknown one. */
  public static Recording parse(String cell) {
    return Arrays.stream(values())
        .filter(each -> each.cell.equals(cell))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "record: " + cell + " (expected: one of " + Arrays.toString(values()) + ")"));
  }

  @Override
  public String toString() {
    return cell;
  }
}
