package io.skep.agent.network;

import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the sockets that reserve published ports: a few in this process, larger numbers in a child
 * process. Each open file slows every process that the daemon starts; 10,000 cost 50 ms. The child
 * exits when its input closes, and so with the daemon. See {@link PortSockets} for socket names.
 */
final class PortHolder implements Closeable {
  private static final int MOST_HERE = 200;

  private final PortSockets sockets = new PortSockets();
  private final Set<String> here = new HashSet<>();
  private final Set<String> there = new HashSet<>();
  private @Nullable Process other;

  /** Whether the child process has died, and its sockets with it. */
  boolean hasLost() {
    return other != null && !other.isAlive();
  }

  /** Closes all sockets except these. */
  void keep(Set<String> names) throws IOException {
    List<String> near = here.stream().filter(name -> !names.contains(name)).toList();
    if (!near.isEmpty()) {
      sockets.follow(closing(near));
      near.forEach(here::remove);
    }
    List<String> far = there.stream().filter(name -> !names.contains(name)).toList();
    if (hasLost() || far.size() == there.size()) {
      dismiss();
    } else if (!far.isEmpty()) {
      ask(closing(far));
      far.forEach(there::remove);
    }
  }

  /**
   * Opens the sockets that are not open yet, and returns those whose port is in use.
   *
   * @param refusedBefore sockets for which lingering connections also count as use, as their
   *     program may be restarting; for the others, only a listening socket counts
   */
  Set<String> open(Collection<String> names, Set<String> refusedBefore) throws IOException {
    List<String> missing =
        names.stream().filter(name -> !here.contains(name) && !there.contains(name)).toList();
    Set<String> refused = new HashSet<>();
    if (!missing.isEmpty()) {
      boolean few = here.size() + missing.size() <= MOST_HERE;
      String orders =
          missing.stream()
              .map(name -> (refusedBefore.contains(name) ? "+" : "*") + name)
              .collect(Collectors.joining(" "));
      String answer = few ? sockets.follow(orders) : ask(orders);
      Set<String> opened = few ? here : there;
      for (int i = 0; i < missing.size(); i++) {
        (answer.charAt(i) == '1' ? opened : refused).add(missing.get(i));
      }
    }
    return refused;
  }

  private static String closing(List<String> names) {
    return names.stream().collect(Collectors.joining(" -", "-", ""));
  }

  private String ask(String orders) throws IOException {
    if (other == null) {
      other = start();
    }
    Writer input = other.outputWriter(StandardCharsets.UTF_8);
    input.write(orders + "\n");
    input.flush();
    String answer = other.inputReader(StandardCharsets.UTF_8).readLine();
    if (answer == null) {
      throw new IOException("the process that holds the published ports has ended");
    }
    return answer;
  }

  private static Process start() throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Xms8m",
            "-Xmx256m",
            "-Xlog:disable",
            "-cp",
            System.getProperty("java.class.path"),
            PortSockets.class.getName())
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Kills the child process, and waits until its ports are free. */
  private void dismiss() {
    if (other != null) {
      other.destroyForcibly().onExit().join();
      other = null;
    }
    there.clear();
  }

  @Override
  public void close() throws IOException {
    dismiss();
    here.clear();
    sockets.close();
  }
}
