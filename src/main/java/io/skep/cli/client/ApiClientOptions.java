package io.skep.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.net.URI;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Options that all commands with a connection to the daemon have. */
public final class ApiClientOptions {

  static final String DEFAULT_HOST = "unix:///run/skep/skep.sock";

  @Option(
      names = {"-H", "--host"},
      paramLabel = "URI",
      description =
          "the address of the daemon's API (default: SKEP_HOST, else DOCKER_HOST, else "
              + DEFAULT_HOST
              + ")")
  public @Nullable String host;

  @Option(names = "--json", description = "print JSON")
  public boolean json;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  /** The daemon's address. The path of a unix socket may be given without {@code unix://}. */
  public URI uri(Map<String, String> environment) {
    String given = host;
    for (String name : new String[] {"SKEP_HOST", "DOCKER_HOST"}) {
      String value = environment.get(name);
      if (given == null && value != null && !value.isEmpty()) {
        given = value;
      }
    }
    String address = given == null ? DEFAULT_HOST : given;
    URI uri = parse(address.startsWith("/") ? "unix://" + address : address);
    if (!"unix".equals(uri.getScheme()) && !"tcp".equals(uri.getScheme())) {
      throw new CommandFailed(
          "host: " + address + " (expected: unix:///PATH or tcp://ADDRESS:PORT)");
    }
    return uri;
  }

  /** Returns a client for complete responses. */
  public ApiClient connect() {
    return ApiClient.at(uri(System.getenv()), System.getenv());
  }

  /** Prints a result: as JSON if that was asked for, else as text. */
  public void print(CommandSpec command, JsonNode result, Consumer<PrintWriter> text) {
    PrintWriter out = command.commandLine().getOut();
    if (json) {
      out.println(result.toPrettyString());
    } else {
      text.accept(out);
    }
    out.flush();
  }

  private static URI parse(String address) {
    try {
      return URI.create(address);
    } catch (IllegalArgumentException e) {
      throw new CommandFailed("host: " + address + " is not an address: " + e.getMessage());
    }
  }
}
