package io.skep.cli.tunnel;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.skep.cli.tunnel.SshProcesses.Started;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Finds and connects to the daemon on one host, by {@code docker system dial-stdio} over SSH. */
final class SshRoute {
  private static final int MAX_HEAD_LENGTH = 8192;

  /** The exit codes of a shell that cannot start docker, and of a failure of ssh itself. */
  private static final List<Integer> NOT_STARTED = List.of(126, 127, 255);

  private final SshAddress given;
  private final String skepSocket;
  private final SshProcesses ssh;
  private volatile SshAddress reached;
  private boolean wasFound;

  /**
   * A daemon that has responded to a ping.
   *
   * @param login the ssh process that found it, which keeps the connection open while it runs
   * @param head the status line and headers of the response
   */
  record Found(Started login, String head) {
    /** Returns the value of a header; empty if there is none. */
    String header(String name) {
      return head.lines()
          .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
          .map(line -> line.substring(name.length() + 1).strip())
          .findFirst()
          .orElse("");
    }
  }

  /**
   * Does not log in yet.
   *
   * @param skepSocket the socket to try if the user's {@code docker} on that host does not reach
   *     Skep; empty to accept a Docker Engine
   */
  SshRoute(SshAddress address, String skepSocket, SshProcesses ssh) {
    this.given = address;
    this.reached = address;
    this.skepSocket = skepSocket;
    this.ssh = ssh;
  }

  String name() {
    return given.login();
  }

  SshProcesses ssh() {
    return ssh;
  }

  /** Opens another connection to the daemon that {@link #find} found. */
  Started dial() throws IOException {
    return ssh.session(reached.dial());
  }

  /** Logs in and finds the daemon. After one success, no other socket is tried again. */
  Found find() throws IOException {
    Started first = ssh.login(reached.dial());
    String head = ping(first);
    if (isSkep(head) || (skepSocket.isEmpty() && isHttp(head))) {
      wasFound = true;
      return new Found(first, head);
    }
    try {
      String problem = problem(first, head);
      boolean dockerRan = isHttp(head) || (head.isEmpty() && !NOT_STARTED.contains(first.status()));
      if (wasFound || !dockerRan || skepSocket.isEmpty() || !given.socket().isEmpty()) {
        throw new IOException(problem);
      }
      SshAddress usual = given.at(skepSocket);
      Started second = isHttp(head) ? ssh.session(usual.dial()) : ssh.login(usual.dial());
      String other = ping(second);
      if (!isSkep(other)) {
        String also = problem(second, other);
        second.process().destroy();
        throw new IOException(
            (also.equals(problem) ? also : problem + "; at " + skepSocket + ": " + also)
                + ". If Skep runs on that host, root there can let you in by: skep context --user "
                + (given.user().isEmpty() ? "USER" : given.user()));
      }
      reached = usual;
      wasFound = true;
      return new Found(second, other);
    } finally {
      endInput(first);
    }
  }

  /** Closes the input. The ssh process stays alive while other sessions use its connection. */
  static void endInput(Started started) {
    try {
      started.process().getOutputStream().close();
    } catch (IOException _) {
      // The process has already exited.
    }
  }

  private static String problem(Started started, String head) {
    if (head.isEmpty()) {
      return started.words();
    }
    return isHttp(head)
        ? "a Docker Engine answers there, not Skep"
        : "the login prints '"
            + head.strip().lines().findFirst().orElse("")
            + "' (expected: a shell that prints nothing)";
  }

  /** Returns the headers of the response to a ping, or whatever came instead; "" if nothing. */
  static String ping(Started started) {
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
