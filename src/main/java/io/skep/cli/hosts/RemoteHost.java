package io.skep.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Endpoint;
import io.skep.cli.output.Terminal;
import io.skep.cli.tunnel.RootShell;
import io.skep.cli.tunnel.SshAddress;
import io.skep.membership.hosts.HostFacts;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** A host reached as root over SSH: runs scripts there and calls its Skep daemon. Thread-safe. */
final class RemoteHost implements AutoCloseable {
  private static final Duration DAEMON_START_TIMEOUT = Duration.ofMinutes(10);

  private final SshAddress address;
  private final RootShell shell;

  RemoteHost(SshAddress address) {
    this.address = address;
    try {
      this.shell = new RootShell(address, System.getenv());
    } catch (IOException e) {
      throw new CommandFailed("cannot use the temporary directory: " + e.getMessage());
    }
  }

  SshAddress address() {
    return address;
  }

  String userAndHost() {
    return address.userAndHost();
  }

  RootShell shell() {
    return shell;
  }

  /** Logs in, unless already logged in. Prompts of ssh and sudo appear on the terminal. */
  void open() {
    try {
      shell.open(this::askPassword);
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      boolean isUnknownHostKey =
          message.contains("Host key verification failed") && !message.contains("CHANGED");
      throw failure(
          message
              + (isUnknownHostKey
                  ? " Log in once with ssh, and check the key that it shows."
                  : ""));
    }
  }

  private Optional<String> askPassword() {
    return Optional.ofNullable(Terminal.isAttached() ? System.console() : null)
        .map((Console console) -> console.readPassword("Password for sudo on %s: ", userAndHost()))
        .map(String::valueOf);
  }

  CommandFailed failure(String message) {
    return new CommandFailed(userAndHost() + ": " + message);
  }

  static String shellQuoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  static String readResource(String name) {
    try (InputStream in =
        Objects.requireNonNull(RemoteHost.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a script as root and returns its output; fails on a non-zero exit code. */
  String run(String script) {
    return run(script, InputStream.nullInputStream());
  }

  String run(String script, InputStream input) {
    try {
      RootShell.Result result = shell.run(script, input);
      if (result.exit() != 0) {
        throw failure(result.err());
      }
      return result.out();
    } catch (IOException e) {
      throw failure(String.valueOf(e.getMessage()));
    }
  }

  /** Runs a shell line that calls functions of the {@code packages.sh} resource. */
  String runPackageScript(String line) {
    return runPackageScript(line, InputStream.nullInputStream());
  }

  String runPackageScript(String line, InputStream input) {
    return run(readResource("packages.sh") + line + "\n", input);
  }

  /** Collects facts about the host, without changing it. */
  HostFacts inspect() {
    HostFacts facts = HostFacts.parse(userAndHost(), run(readResource("inspect.sh")));
    long offset = facts.number("time") - Instant.now().getEpochSecond();
    facts =
        facts
            .withValue(HostFacts.CLOCK_OFFSET, String.valueOf(offset))
            .withValue(HostFacts.SSH_ADDRESS, shell.serverAddress());
    if (!facts.hasFact("skep")) { // Skep is not installed
      return facts;
    }
    // Waits for a join that an interrupted run may have started; "" means nothing to wait for.
    var _ =
        HostPolling.pollUntilResolved(
            Duration.ofMinutes(2), () -> nodeState().equals("pending") ? "it is joining" : "");
    JsonNode swarm = swarmInfo();
    return facts
        .withValue(HostFacts.NODE_STATE, swarm.path("LocalNodeState").asText())
        .withValue(HostFacts.NODE_ID, swarm.path("NodeID").asText());
  }

  /** Returns the {@code Swarm} object of {@code /info}; a missing node if the request fails. */
  JsonNode swarmInfo() {
    try {
      return call(api -> api.get("/info")).path("Swarm");
    } catch (CommandFailed _) {
      return MissingNode.getInstance();
    }
  }

  String nodeState() {
    return swarmInfo().path("LocalNodeState").asText();
  }

  /** Waits until the daemon has loaded its state: its node state is neither "" nor "pending". */
  void awaitDaemon() {
    HostPolling.pollOrFail(
        DAEMON_START_TIMEOUT,
        () ->
            nodeState().matches("|pending")
                ? userAndHost() + ": Skep does not answer; on the host, see: journalctl -u skep"
                : "");
  }

  /** Returns the local socket that SSH forwards to the host's daemon, which sees root as caller. */
  String socket() {
    return "unix://" + shell.socket();
  }

  /** Sends requests to the daemon. A failure keeps its status, and names this host. */
  <T> T call(Function<ApiClient, T> requests) {
    try (ApiClient api = ApiClient.at(Endpoint.at(socket(), Map.of()))) {
      return requests.apply(api);
    } catch (CommandFailed failure) {
      throw new CommandFailed(
          // 0: no HTTP response
          userAndHost()
              + ": "
              + (failure.status() == 0 ? "Skep does not answer" : failure.getMessage()),
          failure.status());
    }
  }

  @Override
  public void close() {
    shell.close();
  }
}
