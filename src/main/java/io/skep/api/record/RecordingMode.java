package io.skep.api.record;

import java.util.Arrays;

/** How the requests of a route get into the audit log: a column of {@code routes.txt}. */
public enum RecordingMode {
  /** The request changes a swarm object, whose events already name the principal. */
  BY_EVENTS("events"),
  /** The request changes something on one node, which records the request and its outcome. */
  BY_NODE("request"),
  /** Like {@link #BY_EVENTS} for a swarm object, and like {@link #BY_NODE} for a node-local one. */
  BY_EVENTS_OR_NODE("either"),
  /** The request reaches into a container: exec, attach, kill or copy. */
  CONTAINER_ACCESS("entry"),
  /** The request is {@code skep run}, which the leader records before it creates the task. */
  ONE_OFF_TASK("run"),
  /** The response contains keys, tokens or a copy of data. Recorded if the request succeeds. */
  DISCLOSURE("handout"),
  /** Not recorded, because the request changes nothing and discloses no keys, tokens or data. */
  PLAIN_READ("no:read"),
  /** Not recorded, because it is only a step of a recorded exec, attach or sign-in. */
  PART_OF_RECORDED("no:step");

  private final String keyword;

  RecordingMode(String keyword) {
    this.keyword = keyword;
  }

  public static RecordingMode parse(String keyword) {
    return Arrays.stream(values())
        .filter(each -> each.keyword.equals(keyword))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "record: "
                        + keyword
                        + " (expected: one of "
                        + Arrays.toString(values())
                        + ")"));
  }

  @Override
  public String toString() {
    return keyword;
  }
}
