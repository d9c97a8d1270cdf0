package io.skep.cli.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Starts the ssh processes for one host. The first logs in, and the others share its connection
 * (ControlMaster), so that the user is prompted once and a firewall counts one connection.
 */
final class SshProcesses {
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

  private static final int MOST_WORDS = 4096;

  /** Ignores SIGINT: Control-C reaches ssh too, but {@code skep run} still needs the connection. */
  private static final String LOGIN = "trap '' INT; exec ssh \"$@\"";

  /** A session's ssh handles SIGINT even if it is ignored, so it leaves the process group. */
  private static final String SESSION =
      """
      command -v setsid >/dev/null && exec setsid ssh "$@"
      command -v perl >/dev/null && exec perl -MPOSIX -e 'setsid; exec @ARGV' ssh "$@"
      exec ssh "$@"
      """;

  private final SshAddress address;
  private final Map<String, String> environment;
  private final Path control;
  private final Duration connectTimeout;
  private final Set<Process> running = ConcurrentHashMap.newKeySet();
  private @Nullable Boolean userShares;
  private boolean ended;

  /** An ssh process, and its standard error, which is complete when the process ends. */
  record Started(Process process, CompletableFuture<String> said) {
    /** Waits briefly for a failed process to end, and returns its standard error as one line. */
    String words() {
      String words = said.copy().completeOnTimeout("", 5, TimeUnit.SECONDS).join();
      return words.isEmpty() ? "ssh has ended without a message" : words;
    }

    /** Waits briefly for the process to end, and returns the exit code; -1 if it still runs. */
    int status() {
      return process
          .onExit()
          .thenApply(Process::exitValue)
          .completeOnTimeout(-1, 5, TimeUnit.SECONDS)
          .join();
    }
  }

  SshProcesses(
      SshAddress address, Map<String, String> environment, Path control, Duration connectTimeout) {
    this.connectTimeout = connectTimeout;
    this.address = address;
    this.environment = environment;
    this.control = control;
  }

  /** Logs in, with ssh's prompts on the terminal, and runs a command. */
  Started login(String command) throws IOException {
    List<String> options = new ArrayList<>();
    if (!userShares()) {
      Files.deleteIfExists(control);
      options.addAll(List.of("-o", "ControlMaster=yes", "-o", "ControlPersist=no"));
    }
    return start(LOGIN, shared(options), List.of(command));
  }

  /** Runs a command over the login's connection. */
  Started session(String command) throws IOException {
    return start(SESSION, shared(List.of("-o", "ControlMaster=no")), List.of(command));
  }

  /** Connects to {@code HOST:PORT} from the remote host, over the login's connection. */
  Started forward(String target) throws IOException {
    return start(SESSION, shared(List.of("-o", "ControlMaster=no", "-W", target)), List.of());
  }

  private List<String> shared(List<String> options) throws IOException {
    List<String> all = new ArrayList<>(options);
    if (!userShares()) {
      all.addAll(List.of("-S", control.toString()));
    }
    // Override ssh settings that are meant for the user's interactive shells.
    for (String setting :
        List.of(
            "ConnectTimeout=" + connectTimeout.toSeconds(),
            "ServerAliveInterval=15",
            "ClearAllForwardings=yes",
            "RemoteCommand=none",
            "PermitLocalCommand=no")) {
      all.addAll(List.of("-o", setting));
    }
    all.add("-T");
    return all;
  }

  /** Whether the user's ssh settings already provide a persistent shared connection. */
  private synchronized boolean userShares() throws IOException {
    if (userShares == null) {
      Process query = start(LOGIN, List.of("-G"), List.of()).process();
      query.getOutputStream().close();
      List<String> settings =
          new String(query.getInputStream().readAllBytes(), UTF_8).lines().toList();
      boolean persists =
          !settings.contains("controlmaster false") && !settings.contains("controlpersist no");
      userShares =
          settings.stream()
              .filter(line -> line.startsWith("controlpath "))
              .map(line -> Path.of(line.substring(line.indexOf(' ') + 1)))
              .anyMatch(path -> Files.exists(path) || persists);
    }
    return userShares;
  }

  private Started start(String script, List<String> options, List<String> command)
      throws IOException {
    ProcessBuilder ssh = new ProcessBuilder("/bin/sh", "-c", script, "sh");
    ssh.command().addAll(options);
    ssh.command().addAll(address.destination());
    ssh.command().addAll(command);
    if (environment.containsKey("PATH")) {
      ssh.environment().put("PATH", environment.get("PATH"));
    }
    Process process;
    synchronized (running) {
      if (ended) {
        throw new IOException("this command is ending");
      }
      process = ssh.start();
      running.add(process);
    }
    var _ = process.onExit().thenAccept(running::remove);
    return new Started(
        process,
        CompletableFuture.supplyAsync(
            () -> words(process), work -> Thread.ofPlatform().daemon().start(work)));
  }

  /** Returns the end of standard error as one line, because the error follows any banner. */
  private static String words(Process process) {
    StringBuilder text = new StringBuilder();
    try (InputStream err = process.getErrorStream()) {
      byte[] piece = new byte[MOST_WORDS];
      for (int count = err.read(piece); count >= 0; count = err.read(piece)) {
        text.append(new String(piece, 0, count, UTF_8));
        text.delete(0, Math.max(0, text.length() - MOST_WORDS));
      }
    } catch (IOException _) {
      // This process has killed ssh.
    }
    return text.toString()
        .lines()
        .map(line -> line.replaceAll("^[@\\s]+|[@\\s]+$", ""))
        .filter(line -> !line.isEmpty())
        .collect(Collectors.joining(" "));
  }

  /** Stops all ssh processes. If the JVM is killed instead, they exit when their input closes. */
  void endAll() {
    synchronized (running) {
      ended = true;
    }
    List<Process> all = List.copyOf(running);
    all.forEach(process -> process.toHandle().destroy());
    CompletableFuture.allOf(all.stream().map(Process::onExit).toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> true)
        .completeOnTimeout(false, 2, TimeUnit.SECONDS)
        .join();
    all.forEach(process -> process.toHandle().destroyForcibly());
  }
}
