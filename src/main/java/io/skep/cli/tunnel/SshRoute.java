package io.skep.cli.tunnel;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.skep.cli.tunnel.SshProcesses.SshProcess;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Finds and connects to Skep on one host, by {@code docker system dial-stdio} over SSH. */
final class SshRoute {
  private static final int MAX_HEAD_LENGTH = 8192;

  /** The exit codes of a shell that cannot start docker, and of a failure of ssh itself. */
  private static final List<Integer> NOT_STARTED_EXIT_CODES = List.of(126, 127, 255);

  private final SshAddress configured;
  // Tried if the user's docker on that host does not reach Skep; empty to accept a Docker Engine.
  private final String skepSocket;
  private final SshProcesses ssh;
  private volatile SshAddress resolved;
  private boolean wasFound;

  /**
   * A daemon that has responded to a ping with this status line and headers ({@code head}). The ssh
   * process that found it ({@code loginProcess}) holds the connection that later sessions share.
   */
  record FoundDaemon(SshProcess loginProcess, String head) {
    String header(String name) {
      return head.lines()
          .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
          .map(line -> line.substring(name.length() + 1).strip())
          .findFirst()
          .orElse("");
    }
  }

  SshRoute(SshAddress address, String skepSocket, SshProcesses ssh) {
    this.configured = address;
    this.resolved = address;
    this.skepSocket = skepSocket;
    this.ssh = ssh;
  }

  String name() {
    return configured.userAndHost();
  }

  SshProcesses ssh() {
    return ssh;
  }

  /** Opens another connection to the daemon that {@link #findDaemon} found. */
  SshProcess dial() throws IOException {
    return ssh.session(resolved.dialCommand());
  }

  /** Logs in and finds the daemon. After one success, no other socket is tried again. */
  FoundDaemon findDaemon() throws IOException {
    SshProcess first = ssh.login(resolved.dialCommand());
    String head = ping(first);
    if (isSkep(head) || (skepSocket.isEmpty() && isHttp(head))) {
      wasFound = true;
      return new FoundDaemon(first, head);
    }
    try {
      String problem = problem(first, head);
      boolean dockerRan =
          isHttp(head) || (head.isEmpty() && !NOT_STARTED_EXIT_CODES.contains(first.exitCode()));
      if (wasFound || !dockerRan || skepSocket.isEmpty() || !configured.socket().isEmpty()) {
        throw new IOException(problem);
      }
      SshAddress fallback = configured.withSocket(skepSocket);
      SshProcess second =
          isHttp(head) ? ssh.session(fallback.dialCommand()) : ssh.login(fallback.dialCommand());
      String secondHead = ping(second);
      if (!isSkep(secondHead)) {
        String secondProblem = problem(second, secondHead);
        second.process().destroy();
        throw new IOException(
            (secondProblem.equals(problem)
                    ? secondProblem
                    : problem + "; at " + skepSocket + ": " + secondProblem)
                + hint(secondProblem));
      }
      resolved = fallback;
      wasFound = true;
      return new FoundDaemon(second, secondHead);
    } finally {
      closeInput(first);
    }
  }

  private String hint(String problem) {
    return problem.contains("no such file") || problem.contains("connection refused")
        ? ". Skep does not run on that host"
        : ". If Skep runs on that host, root there can let you in by: skep context --user "
            + (configured.user().isEmpty() ? "USER" : configured.user());
  }

  /** Closes the input. The ssh process stays alive while other sessions use its connection. */
  static void closeInput(SshProcess started) {
    try {
      started.process().getOutputStream().close();
    } catch (IOException _) {
      // The process has already exited.
    }
  }

  private static String problem(SshProcess started, String head) {
    if (head.isEmpty()) {
      return started.errorMessage();
    }
    return isHttp(head)
        ? "a Docker Engine answers there, not Skep"
        : "the login prints '"
            + head.strip().lines().findFirst().orElse("")
            + "' (expected: a shell that prints nothing)";
  }

  /** Returns the headers of the response to a ping, or whatever came instead; "" if nothing. */
  static String ping(SshProcess started) {
    StringBuilder head = new StringBuilder();
    try {
      Process process = started.process();
      process
          .getOutputStream()
          .write("HEAD /_ping HTTP/1.1\r\nHost: skep\r\n\r\n".getBytes(US_ASCII));
      process.getOutputStream().flush();
      InputStream in = process.getInputStream();
      for (int next = in.read(); next >= 0; next = in.read()) {
        head.append((char) next);
        if (head.length() == MAX_HEAD_LENGTH
            || (next == '\n'
                && (!isHttp(head.toString()) || head.toString().endsWith("\r\n\r\n")))) {
          break;
        }
      }
    } catch (IOException _) {
      // The process has exited; its standard error says why.
    }
    return head.toString();
  }

  private static boolean isHttp(String head) {
    return head.startsWith("HTTP/");
  }

  private static boolean isSkep(String head) {
    return isHttp(head) && head.contains("\r\nServer: Skep/");
  }
}
