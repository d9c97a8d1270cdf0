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

  private static final int MAX_STDERR_LENGTH = 4096;

  /** Ignores SIGINT: Control-C reaches ssh too, but {@code skep run} still needs the connection. */
  private static final String LOGIN_SCRIPT = "trap '' INT; exec ssh \"$@\"";

  /** Later ssh processes handle even an ignored SIGINT, so they must leave the process group. */
  private static final String SESSION_SCRIPT =
      """
      command -v setsid >/dev/null && exec setsid ssh "$@"
      command -v perl >/dev/null && exec perl -MPOSIX -e 'setsid; exec @ARGV' ssh "$@"
      exec ssh "$@"
      """;

  private final SshAddress address;
  private final Map<String, String> environment;
  private final Path controlSocket;
  private final Duration connectTimeout;
  private final Set<Process> running = ConcurrentHashMap.newKeySet();
  private @Nullable Boolean userMultiplexes;
  private boolean stopped;

  /** An ssh process, and its standard error, which is complete when the process ends. */
  record SshProcess(Process process, CompletableFuture<String> stderr) {
    /** Waits briefly for a failed process to end, and returns its standard error as one line. */
    String errorMessage() {
      String message = stderr.copy().completeOnTimeout("", 5, TimeUnit.SECONDS).join();
      return message.isEmpty() ? "ssh has ended without a message" : message;
    }

    /** Waits briefly for the process to end, and returns the exit code; -1 if it still runs. */
    int exitCode() {
      return process
          .onExit()
          .thenApply(Process::exitValue)
          .completeOnTimeout(-1, 5, TimeUnit.SECONDS)
          .join();
    }
  }

  SshProcesses(
      SshAddress address,
      Map<String, String> environment,
      Path controlSocket,
      Duration connectTimeout) {
    this.connectTimeout = connectTimeout;
    this.address = address;
    this.environment = environment;
    this.controlSocket = controlSocket;
  }

  /** Logs in, with ssh's prompts on the terminal, and runs a command. */
  SshProcess login(String command) throws IOException {
    List<String> options = new ArrayList<>();
    if (!userMultiplexes()) {
      Files.deleteIfExists(controlSocket);
      options.addAll(List.of("-o", "ControlMaster=yes", "-o", "ControlPersist=no"));
    }
    return start(LOGIN_SCRIPT, withCommonOptions(options), List.of(command));
  }

  /** Runs a command over the login's connection. */
  SshProcess session(String command) throws IOException {
    return start(
        SESSION_SCRIPT, withCommonOptions(List.of("-o", "ControlMaster=no")), List.of(command));
  }

  /** Connects to {@code HOST:PORT} from the remote host, over the login's connection. */
  SshProcess forward(String target) throws IOException {
    return start(
        SESSION_SCRIPT,
        withCommonOptions(List.of("-o", "ControlMaster=no", "-W", target)),
        List.of());
  }

  private List<String> withCommonOptions(List<String> options) throws IOException {
    List<String> all = new ArrayList<>(options);
    if (!userMultiplexes()) {
      all.addAll(List.of("-S", controlSocket.toString()));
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
  private synchronized boolean userMultiplexes() throws IOException {
    if (userMultiplexes == null) {
      Process query = start(LOGIN_SCRIPT, List.of("-G"), List.of()).process();
      query.getOutputStream().close();
      List<String> settings =
          new String(query.getInputStream().readAllBytes(), UTF_8).lines().toList();
      boolean persists =
          !settings.contains("controlmaster false") && !settings.contains("controlpersist no");
      userMultiplexes =
          settings.stream()
              .filter(line -> line.startsWith("controlpath "))
              .map(line -> Path.of(line.substring(line.indexOf(' ') + 1)))
              .anyMatch(path -> Files.exists(path) || persists);
    }
    return userMultiplexes;
  }

  private SshProcess start(String script, List<String> options, List<String> command)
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
      if (stopped) {
        throw new IOException("this command is ending");
      }
      process = ssh.start();
      running.add(process);
    }
    var _ = process.onExit().thenAccept(running::remove);
    return new SshProcess(
        process,
        CompletableFuture.supplyAsync(
            () -> readStderr(process), work -> Thread.ofPlatform().daemon().start(work)));
  }

  /** Returns the end of standard error as one line, because the error follows any banner. */
  private static String readStderr(Process process) {
    StringBuilder text = new StringBuilder();
    try (InputStream err = process.getErrorStream()) {
      byte[] buffer = new byte[MAX_STDERR_LENGTH];
      for (int count = err.read(buffer); count >= 0; count = err.read(buffer)) {
        text.append(new String(buffer, 0, count, UTF_8));
        text.delete(0, Math.max(0, text.length() - MAX_STDERR_LENGTH));
      }
    } catch (IOException _) {
      // This JVM has killed ssh.
    }
    return text.toString()
        .lines()
        .map(line -> line.replaceAll("^[@\\s]+|[@\\s]+$", ""))
        .filter(line -> !line.isEmpty())
        .collect(Collectors.joining(" "));
  }

  /** Stops all ssh processes. If the JVM is killed instead, they exit when their input closes. */
  void stopAll() {
    synchronized (running) {
      stopped = true;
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
