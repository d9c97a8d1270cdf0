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
 * process. Each open file slows every process that the Skep daemon starts; 10,000 cost 50 ms. The
 * child exits when its input closes, and so with the daemon. Sockets are named {@code
 * PROTOCOL/PORT/ADDRESS}. A command is a name prefixed with "+" (open), "*" (open despite lingering
 * connections) or "-" (close); the response has one digit per command, 0 if the port is in use.
 */
final class PortHolder implements Closeable {
  private static final int MAX_IN_PROCESS = 200;

  private final PortSockets sockets = new PortSockets();
  private final Set<String> inProcess = new HashSet<>();
  private final Set<String> inChild = new HashSet<>();
  private @Nullable Process child;

  boolean hasChildDied() {
    return child != null && !child.isAlive();
  }

  void retainOnly(Set<String> names) throws IOException {
    List<String> closeInProcess = inProcess.stream().filter(name -> !names.contains(name)).toList();
    if (!closeInProcess.isEmpty()) {
      sockets.executeLine(closeCommands(closeInProcess));
      closeInProcess.forEach(inProcess::remove);
    }
    List<String> closeInChild = inChild.stream().filter(name -> !names.contains(name)).toList();
    if (hasChildDied() || closeInChild.size() == inChild.size()) {
      stopChild();
    } else if (!closeInChild.isEmpty()) {
      sendToChild(closeCommands(closeInChild));
      closeInChild.forEach(inChild::remove);
    }
  }

  /**
   * Opens the sockets that are not open yet, and returns those whose port is in use.
   *
   * @param refusedBefore sockets whose port also counts as in use while connections linger, as the
   *     port's owner may be restarting; for the others, only a listening socket counts
   */
  Set<String> open(Collection<String> names, Set<String> refusedBefore) throws IOException {
    List<String> missing =
        names.stream()
            .filter(name -> !inProcess.contains(name) && !inChild.contains(name))
            .toList();
    Set<String> refused = new HashSet<>();
    if (!missing.isEmpty()) {
      boolean fitsInProcess = inProcess.size() + missing.size() <= MAX_IN_PROCESS;
      String commands =
          missing.stream()
              .map(name -> (refusedBefore.contains(name) ? "+" : "*") + name)
              .collect(Collectors.joining(" "));
      String response = fitsInProcess ? sockets.executeLine(commands) : sendToChild(commands);
      Set<String> opened = fitsInProcess ? inProcess : inChild;
      for (int i = 0; i < missing.size(); i++) {
        (response.charAt(i) == '1' ? opened : refused).add(missing.get(i));
      }
    }
    return refused;
  }

  private static String closeCommands(List<String> names) {
    return names.stream().collect(Collectors.joining(" -", "-", ""));
  }

  private String sendToChild(String commands) throws IOException {
    if (child == null) {
      child = startChild();
    }
    Writer input = child.outputWriter(StandardCharsets.UTF_8);
    input.write(commands + "\n");
    input.flush();
    String response = child.inputReader(StandardCharsets.UTF_8).readLine();
    if (response == null) {
      throw new IOException("the process that holds the published ports has ended");
    }
    return response;
  }

  private static Process startChild() throws IOException {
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
  private void stopChild() {
    if (child != null) {
      child.destroyForcibly().onExit().join();
      child = null;
    }
    inChild.clear();
  }

  @Override
  public void close() throws IOException {
    stopChild();
    inProcess.clear();
    sockets.close();
  }
}
