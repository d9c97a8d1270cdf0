package io.skep.multijvm.tutorial;

import static io.skep.testbed.Wait.await;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * Two clients on a {@link Laptop}: one asks for a page that needs no database, and one adds notes.
 * Like a browser, each tries the domain's next address if one accepts no connection. They repeat no
 * request, and check the certificate each time.
 */
final class Traffic implements AutoCloseable {
  private static final String CLIENTS =
      """
      ask() {
        kind=$1 n=0
        while [ ! -e ~/traffic.stop ]; do
          n=$((n + 1))
          set -- "$kind$n" https://%1$s/health
          [ $kind = page ] || set -- "$kind$n" -d "$kind$n" https://%1$s
          name=$1 && shift
          result=lost
          for address in $(shuf ~/addresses); do
            status=0
            curl -q -fs -o /dev/null --noproxy '*' --connect-timeout 2 -m 10 -w '%%{time_connect}' \\
              --resolve %1$s:443:$address "$@" >~/$kind.time || status=$?
            [ $status != 0 ] || result=ok
            [ $status != 0 ] && [ "$(cat ~/$kind.time)" = 0.000000 ] || break
          done
          echo "$(date +%%s%%3N) $kind $result $name" >>~/traffic.log
          sleep 0.25
        done
      }
      exec >/dev/null 2>&1 </dev/null
      ask page &
      ask note &
      """
          .formatted(Laptop.DOMAIN);

  private final Laptop laptop;

  /** One request, at the time of its end. */
  record Request(Instant time, String kind, boolean isOk, String name) {}

  Traffic(Laptop laptop, List<String> addresses) {
    this.laptop = laptop;
    laptop
        .run("printf '%s\\n' " + String.join(" ", addresses) + " >~/addresses; : >~/traffic.log")
        .orThrow();
    laptop.run(CLIENTS).orThrow();
  }

  /** Returns the requests of a kind, {@code page} or {@code note}, that have ended since a time. */
  List<Request> since(Instant start, String kind) {
    return laptop
        .run("cat ~/traffic.log")
        .orThrow()
        .lines()
        .map(line -> line.split(" ", -1))
        .filter(words -> words.length == 4 && words[1].equals(kind))
        .map(
            words ->
                new Request(
                    Instant.ofEpochMilli(Long.parseLong(words[0])),
                    kind,
                    words[2].equals("ok"),
                    words[3]))
        .filter(request -> !request.time().isBefore(start))
        .toList();
  }

  /** Waits until the last ten requests of a kind have succeeded. */
  void awaitAnswers(String kind) {
    Instant start = Instant.now();
    await("answers to the client of each " + kind)
        .until(
            () ->
                since(start, kind).reversed().stream().limit(10).filter(Request::isOk).count()
                    == 10);
  }

  /** Returns the longest time in which every request was lost. */
  static Duration outage(List<Request> requests, Instant start) {
    Instant first = null;
    Instant previous = start;
    Duration longest = Duration.ZERO;
    for (Request request : requests) {
      first = request.isOk() ? null : Objects.requireNonNullElse(first, previous);
      if (first != null) {
        longest = Collections.max(List.of(longest, Duration.between(first, request.time())));
      }
      previous = request.time();
    }
    return longest;
  }

  @Override
  public void close() {
    laptop.run("touch ~/traffic.stop");
  }
}
