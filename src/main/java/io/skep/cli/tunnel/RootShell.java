package io.skep.cli.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.cli.tunnel.SshProcesses.SshProcess;
import io.skep.external.files.Directories;
import io.skep.external.process.ExitHooks;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts as root on another host, over SSH and with sudo if needed. Also proxies a local
 * socket to the Skep daemon there, so that tokens and keys travel in API requests and never appear
 * in a process list. Thread-safe.
 */
public final class RootShell implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);
  private static final int MAX_OUTPUT_BYTES = 1 << 20;
  private static final String LOGIN_MARKER = "skep-login";

  /** Prints the user and the connection's addresses, and keeps the SSH connection open. */
  private static final String LOGIN_COMMAND =
      "sh -c 'echo " + LOGIN_MARKER + " $(id -un) $(id -u) $SSH_CONNECTION; exec cat >/dev/null'";

  private static final String DIAL_COMMAND =
      "exec docker --host unix:///run/skep/skep.sock system dial-stdio";

  private final SshAddress address;
  private final Path tempDir;
  private final SshProcesses ssh;
  private final ServerSocketChannel listener;
  private volatile @Nullable SshProcess login;
  private volatile String user = "";
  private volatile String serverAddress = "";
  private volatile int serverPort = 22;
  private volatile String sudoPrefix = "";
  private volatile String password = "";

  /** The exit code of a script, its standard output, and its standard error as one line. */
  public record Result(int exit, String out, String err) {}

  /** Does not log in yet. A shutdown hook closes the shell. */
  public RootShell(SshAddress address, Map<String, String> environment) throws IOException {
    this.address = address;
    this.tempDir = Files.createTempDirectory("skep");
    // "c" is for ssh's control socket.
    this.ssh = new SshProcesses(address, environment, tempDir.resolve("c"), CONNECT_TIMEOUT);
    this.listener =
        Relay.listen(
            UnixDomainSocketAddress.of(socket()),
            () -> Relay.Upstream.of(start(DIAL_COMMAND).process()));
    ExitHooks.add(this::close);
  }

  /** Returns the local socket that is proxied to the remote Skep daemon. */
  public Path socket() {
    return tempDir.resolve("s");
  }

  public String loginUser() {
    return user;
  }

  /** Returns the remote host's address from {@code $SSH_CONNECTION}; empty if it is unknown. */
  public String serverAddress() {
    return serverAddress;
  }

  public int serverPort() {
    return serverPort;
  }

  /**
   * Logs in with the user's ssh settings, if necessary. Throws with the error of ssh or sudo.
   * {@code askPassword} prompts for a sudo password, and returns empty if it cannot prompt.
   */
  public synchronized void open(Supplier<Optional<String>> askPassword) throws IOException {
    SshProcess current = login;
    if (current != null && current.process().isAlive()) {
      return;
    }
    SshProcess started = ssh.login(LOGIN_COMMAND);
    String line = Objects.requireNonNullElse(started.process().inputReader(UTF_8).readLine(), "");
    List<String> fields = List.of(line.split(" ", -1));
    if (!fields.getFirst().equals(LOGIN_MARKER) || fields.size() < 3) {
      started.process().destroy();
      throw new IOException(
          line.isEmpty()
              ? started.errorMessage()
              : "the login prints '" + line + "' (expected: a shell that prints nothing)");
    }
    login = started;
    user = fields.get(1);
    serverAddress = fields.size() > 5 ? fields.get(5) : "";
    if (fields.size() > 6 && fields.get(6).matches("\\d{1,5}")) {
      serverPort = Integer.parseInt(fields.get(6));
    }
    if (!fields.get(2).equals("0") && sudoPrefix.isEmpty()) {
      becomeRoot(askPassword);
    }
  }

  /** -k makes sudo ignore cached logins, so it always consumes the password before the script. */
  private void becomeRoot(Supplier<Optional<String>> askPassword) throws IOException {
    sudoPrefix = "sudo -k -n ";
    Result probe = run("true", InputStream.nullInputStream());
    Optional<String> entered =
        probe.exit() == 1 ? askPassword.get().filter(it -> !it.isEmpty()) : Optional.empty();
    if (entered.isPresent()) {
      sudoPrefix = "sudo -k -S -p '' ";
      password = entered.get() + "\n";
      probe = run("true", InputStream.nullInputStream());
    }
    if (probe.exit() != 0) {
      sudoPrefix = "";
      password = "";
      disconnect();
      throw new IOException(
          "%s cannot become root: %s (expected: root, or a user with sudo; a password needs a terminal)"
              .formatted(user, probe.err()));
    }
  }

  /** Closes the SSH connection, as before a reboot. {@link #open} reconnects. */
  public synchronized void disconnect() {
    SshProcess current = login;
    if (current != null) {
      current.process().destroy();
      var _ = current.exitCode();
    }
  }

  /** Sends the script in Base64, because the login shell may quote differently from sh. */
  private SshProcess start(String script) throws IOException {
    SshProcess current = login;
    if (current == null || !current.process().isAlive()) {
      throw new IOException("the connection to " + address.userAndHost() + " is lost");
    }
    String encoded = Base64.getEncoder().encodeToString(script.getBytes(UTF_8));
    SshProcess started =
        ssh.session(sudoPrefix + "sh -c 'eval \"$(echo " + encoded + " | base64 -d)\"'");
    started.process().getOutputStream().write(password.getBytes(UTF_8));
    started.process().getOutputStream().flush();
    return started;
  }

  /** Runs an sh script with this input. Other users of both hosts can see the script's text. */
  public Result run(String script, InputStream input) throws IOException {
    SshProcess started = start(script);
    Process process = started.process();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try (OutputStream out = process.getOutputStream()) {
                input.transferTo(out);
              } catch (IOException _) {
                // The script has ended early, and its exit code says why.
              }
            });
    try (InputStream out = process.getInputStream()) {
      String text = new String(out.readNBytes(MAX_OUTPUT_BYTES), UTF_8);
      out.transferTo(OutputStream.nullOutputStream());
      int exit = process.onExit().join().exitValue();
      return new Result(exit, text, exit == 0 ? "" : started.errorMessage());
    }
  }

  @Override
  public void close() {
    try {
      listener.close();
      ssh.stopAll();
      Directories.delete(tempDir);
    } catch (IOException _) {
      // Only a temporary directory is left behind.
    }
  }
}
