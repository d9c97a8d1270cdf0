package io.skep.multijvm.traffic;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * A question or a connection of a client. Times are those of {@link System#nanoTime}.
 *
 * @param from the client's host
 * @param through the host whose published port it used; empty for the other ways
 * @param heard the addresses or the task that it was told
 * @param error what went wrong; empty if nothing did
 */
public record Attempt(
    Way way,
    String from,
    String through,
    long began,
    long ended,
    List<String> heard,
    String error) {

  /** How clients reach a service. */
  public enum Way {
    /** They ask for the addresses of its tasks. */
    NAME,
    /** They connect to its virtual IP. */
    VIRTUAL_IP,
    /** They connect to its published port, from outside. */
    PORT
  }

  /** Copies the list. */
  public Attempt {
    heard = List.copyOf(heard);
  }

  boolean isGood() {
    return error.isEmpty();
  }

  @Override
  public String toString() {
    return "%s from %s%s at %s: %s after %d ms"
        .formatted(
            way,
            from,
            through.isEmpty() ? "" : " through " + through,
            Instant.now().minusNanos(System.nanoTime() - began).truncatedTo(ChronoUnit.MILLIS),
            isGood() ? heard : error,
            (ended - began) / 1_000_000);
  }
}
