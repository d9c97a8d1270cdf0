package io.skep.api.record;

import java.util.Arrays;

/** How the requests of a route get into the audit log: a column of {@code routes.txt}. */
public enum Recording {
  /** The request changes a swarm object, whose events already name the principal. */
  EVENTS("events"),
  /** The request changes something on one node, which records the request and its outcome. */
  REQUEST("request"),
  /** Like {@link #EVENTS} for a swarm object, and like {@link #REQUEST} for a node-local one. */
  EITHER("either"),
  /** The request reaches into a container: exec, attach, kill or copy. */
  ENTRY("entry"),
  /** The request starts a one-off task, which the leader records before creating the task. */
  RUN("run"),
  /** The response contains keys, tokens or a copy of data. Recorded if the request succeeds. */
  HANDOUT("handout"),
  /** Not recorded, because the request changes nothing and discloses no keys, tokens or data. */
  READ("no:read"),
  /** Not recorded, because it is only a step of a recorded exec, attach or sign-in. */
  STEP("no:step");

  private final String cell;

  Recording(String cell) {
    this.cell = cell;
  }

  /** Parses a value of the column; throws {@link IllegalArgumentException} if it is unknown. */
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
