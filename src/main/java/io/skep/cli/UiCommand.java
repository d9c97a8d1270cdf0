package io.skep.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Endpoint;
import io.skep.cli.tunnel.SshTunnel;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep ui}: prints a one-time sign-in link to the dashboard. */
@Command(
    name = "ui",
    description = {
      "Print a sign-in link to the dashboard, which works once, within five minutes.",
      "Over SSH, the command forwards a port of this host until you end it."
    })
final class UiCommand implements Runnable {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int MAX_PORT = 65_535;

  @Mixin private final ApiClientOptions options = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "the loopback port to listen on; on a manager, it stays open until the daemon stops"
              + " (default: any free port)")
  int port;

  @Override
  public void run() {
    Endpoint daemon = options.endpoint();
    SshTunnel tunnel = daemon.tunnel().orElse(null);
    if (tunnel != null) {
      forward(tunnel);
    } else if (daemon.isTls()) {
      // Over TLS, users sign in with their own credentials, so no one-time link is needed.
      print("https://" + daemon.uri().getRawAuthority() + "/ui/");
    } else {
      print(createLink(port).toString());
    }
  }

  /** Forwards only the dashboard's port, never the daemon's socket, which needs no token. */
  private void forward(SshTunnel tunnel) {
    if (port < 0 || port > MAX_PORT) {
      throw new CommandFailed("port: " + port + " (expected: 1 to 65535, or 0 for any)");
    }
    URI link = createLink(0);
    try {
      int local =
          tunnel.forward(
              new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK), port), link.getRawAuthority());
      print("http://" + LOOPBACK + ":" + local + link.getRawPath() + "#" + link.getRawFragment());
    } catch (IOException e) {
      throw new CommandFailed("cannot forward the dashboard's port: " + e.getMessage());
    }
    spec.commandLine().getErr().println("The dashboard is open until you press Control-C.");
    if (tunnel.awaitDisconnect()) {
      String detail = tunnel.exitMessage().map(": "::concat).orElse("");
      throw new CommandFailed("lost the connection to " + options.endpoint() + detail);
    }
  }

  private URI createLink(int remotePort) {
    try (ApiClient api = options.connect()) {
      JsonNode request = PlainJson.MAPPER.createObjectNode().put("port", remotePort);
      return URI.create(api.post("/skep/v1/ui/links", request).path("url").asText());
    }
  }

  private void print(String url) {
    options.print(
        spec, PlainJson.MAPPER.createObjectNode().put("url", url), out -> out.println(url));
  }
}
