package io.skep.cli.client;

import java.time.Clock;

/** A moment of the past, as the API takes it. */
public final class PastMoment {
  /** The variable that tells commands of Skep the moment. */
  public static final String VARIABLE = "SKEP_AS_OF";

  /** As {@link io.skep.api.http.AsOf#HEADER}; commands start faster without the API's classes. */
  public static final String HEADER = "X-Skep-As-Of";

  private PastMoment() {}

  /** Returns what the API takes: an index, or a time. */
  public static String of(String text, Clock clock) {
    boolean isIndex = text.matches("[0-9]+");
    return isIndex ? text : Since.parse(text, clock.instant(), clock.getZone()).toString();
  }
}
