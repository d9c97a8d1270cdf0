package io.skep.agent.network;

import io.skep.agent.network.KernelReading.TablePlace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Counts the requests that a container has received over TCP and not answered yet. The kernel knows
 * when a connection has last carried data each way: if the last data came in, an answer is due.
 * Connections that are merely kept open do not count.
 */
final class OpenRequests {
  private static final Pattern LAST = Pattern.compile("lastsnd:([0-9]+) lastrcv:([0-9]+)");

  /** A line of the kernel's table with the state "established" or "SYN received". */
  private static final Pattern CONNECTED = Pattern.compile("^\\s*\\d+: \\S+ \\S+ 0[13] ");

  private static final int LOCAL = 3;
  private static final String BETWEEN = "---";

  /** How long a new connection may take to carry its first request, in milliseconds. */
  private static final long FRESH = 500;

  private OpenRequests() {}

  /** Whether the container may have any, which is known without starting a program. */
  static boolean arePossible(long pid) {
    for (String table : List.of("tcp", "tcp6")) {
      try (Stream<String> lines = Files.lines(Path.of("/proc/" + pid + "/net/" + table))) {
        if (lines.anyMatch(CONNECTED.asPredicate())) {
          return true;
        }
      } catch (NoSuchFileException e) {
        // The container has ended, or has no IPv6.
      } catch (IOException | UncheckedIOException e) {
        return true;
      }
    }
    return false;
  }

  /** Returns a command that prints the container's connections. */
  static String script(long pid) {
    TablePlace place = new TablePlace(pid, "");
    return place.in("ss -Hltn")
        + "\necho "
        + BETWEEN
        + "\n"
        + place.in("ss -HtniO state established state syn-recv")
        + "\n";
  }

  /** Counts the open requests in the output of that command. */
  static long count(String output) {
    return open(output).count();
  }

  /** Counts those that have carried data within this time. */
  static long countRecent(String output, Duration age) {
    return open(output)
        .map(LAST::matcher)
        .filter(last -> !last.find() || Long.parseLong(last.group(2)) < age.toMillis())
        .count();
  }

  private static Stream<String> open(String output) {
    List<String> lines = output.lines().toList();
    int middle = lines.indexOf(BETWEEN);
    Set<String> listening = new HashSet<>();
    lines.subList(0, Math.max(0, middle)).forEach(line -> listening.add(port(line)));
    return lines.subList(middle + 1, lines.size()).stream()
        .filter(line -> listening.contains(port(line)))
        .filter(OpenRequests::isOpen);
  }

  /** The local port; ss prints the state before it, as more than one is asked for. */
  private static String port(String line) {
    String[] words = line.strip().split("\\s+");
    String address = words.length > LOCAL ? words[LOCAL] : "";
    return address.substring(address.lastIndexOf(':') + 1);
  }

  private static boolean isOpen(String connection) {
    Matcher last = LAST.matcher(connection);
    if (!last.find()) {
      return true; // It is being set up.
    }
    long sent = Long.parseLong(last.group(1));
    long received = Long.parseLong(last.group(2));
    if (!connection.contains("bytes_received:")) {
      return received < FRESH;
    }
    boolean together = received == sent && received < FRESH; // Which was last cannot be told.
    return !connection.contains("bytes_sent:") || received < sent || together;
  }
}
