package io.skep.cli.client;

import io.skep.ca.PemContext;
import io.skep.ca.PkiException;
import io.skep.cli.tunnel.SshAddress;
import io.skep.cli.tunnel.SshTunnel;
import io.skep.external.files.TextFile;
import io.skep.model.display.PlainText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The address of a Skep daemon or Docker Engine, reached by unix socket, TCP, TLS or SSH. */
public final class Endpoint {
  static final String DEFAULT_SOCKET = "/run/skep/skep.sock";

  private final String address;
  private final String context; // the name of its Docker context; empty for none
  private final URI uri;
  private final @Nullable Tls tls;
  private final @Nullable SshTunnel tunnel;
  private final Map<String, String> environment;

  /** The directory with ca.pem, cert.pem and key.pem, and whether any server is accepted. */
  private record Tls(Path directory, boolean skipsVerification) {}

  private Endpoint(
      String rawAddress,
      String context,
      @Nullable Tls tls,
      SshTunnel.Fallbacks fallbackHosts,
      String skepSocket,
      Map<String, String> environment) {
    this.address =
        rawAddress.startsWith("/")
            ? "unix://" + rawAddress
            : rawAddress.matches("[\\w.-]+:\\d+") ? "tcp://" + rawAddress : rawAddress;
    this.context = context;
    this.environment = environment;
    this.tunnel =
        address.startsWith("ssh://")
            ? tunnel(address, fallbackHosts, skepSocket, environment)
            : null;
    this.uri = parse(tunnel == null ? address : "unix://" + tunnel.socket());
    this.tls = uri.getScheme().equals("tcp") ? tls : null;
  }

  /** Returns a Skep daemon's endpoint. A unix socket's path may omit {@code unix://}. */
  public static Endpoint at(String address, Map<String, String> environment) {
    return new Endpoint(
        address, "", tlsOf(environment), SshTunnel.Fallbacks.NONE, DEFAULT_SOCKET, environment);
  }

  /** Like {@link #at}, but for a Docker Engine, so SSH is given no Skep socket to fall back to. */
  public static Endpoint ofEngine(String address, Map<String, String> environment) {
    return new Endpoint(address, "", tlsOf(environment), SshTunnel.Fallbacks.NONE, "", environment);
  }

  /** Returns a Docker context's Skep daemon. Failover tries the context's other hosts too. */
  static Endpoint ofContext(String name, boolean allowFailover, Map<String, String> environment) {
    DockerConfig.Context context = DockerConfig.of(environment).context(name);
    Tls tls = new Tls(context.certificates(), context.skipsVerification());
    boolean isTls = tls.skipsVerification() || Files.isDirectory(tls.directory());
    SshTunnel.Fallbacks fallbackHosts =
        SwarmContext.find(DockerConfig.of(environment), name)
            .filter(_ -> allowFailover)
            .map(
                swarmContext ->
                    new SshTunnel.Fallbacks(
                        swarmContext.swarmId(),
                        swarmContext.fallbackHosts(),
                        note -> System.err.println("skep: " + PlainText.line(note))))
            .orElse(SshTunnel.Fallbacks.NONE);
    return new Endpoint(
        context.host(), name, isTls ? tls : null, fallbackHosts, DEFAULT_SOCKET, environment);
  }

  private static @Nullable Tls tlsOf(Map<String, String> environment) {
    if (environment.getOrDefault("DOCKER_TLS_VERIFY", "").isEmpty()) {
      return null;
    }
    Path configDirectory = DockerConfig.of(environment).directory();
    String defaultDirectory =
        Files.exists(configDirectory.resolve("ca.pem"))
            ? configDirectory.toString()
            : System.getProperty("user.home") + "/.docker";
    return new Tls(Path.of(environment.getOrDefault("DOCKER_CERT_PATH", defaultDirectory)), false);
  }

  private static SshTunnel tunnel(
      String address,
      SshTunnel.Fallbacks fallbackHosts,
      String skepSocket,
      Map<String, String> environment) {
    SshAddress parsed =
        SshAddress.parse(address)
            .orElseThrow(
                () ->
                    new CommandFailed(
                        "host: %s (expected: %s)"
                            .formatted(
                                address.replaceFirst("^(ssh://[^/:@\\[]*):.*@", "$1:PASSWORD@"),
                                SshAddress.SYNTAX)));
    try {
      return new SshTunnel(parsed, fallbackHosts, skepSocket, environment);
    } catch (IOException e) {
      throw new CommandFailed("cannot use the temporary directory: " + e.getMessage());
    }
  }

  private static URI parse(String address) {
    URI uri;
    try {
      uri = URI.create(address.startsWith("unix://") ? address.replace(" ", "%20") : address);
    } catch (IllegalArgumentException e) {
      throw new CommandFailed("host: " + address + " is not an address: " + e.getMessage());
    }
    if (!("unix".equals(uri.getScheme()) && uri.getPath() != null)
        && !("tcp".equals(uri.getScheme()) && uri.getHost() != null)) {
      throw new CommandFailed(
          "host: %s (expected: unix:///PATH, tcp://ADDRESS:PORT or %s)"
              .formatted(address, SshAddress.SYNTAX));
    }
    return uri;
  }

  /** Returns the unix socket or the TCP port to connect to; with SSH, the tunnel's socket. */
  public URI uri() {
    return uri;
  }

  public Optional<SshTunnel> tunnel() {
    return Optional.ofNullable(tunnel);
  }

  /** Returns the daemon's unix socket; empty for TCP and SSH. */
  public Optional<Path> socket() {
    return address.startsWith("unix:") ? Optional.of(Path.of(uri.getPath())) : Optional.empty();
  }

  public boolean isTls() {
    return tls != null;
  }

  public boolean isOnThisHost() {
    if (!uri.getScheme().equals("tcp")) {
      return tunnel == null;
    }
    try {
      InetAddress host = InetAddress.getByName(uri.getHost());
      return host.isLoopbackAddress()
          || host.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(host) != null;
    } catch (IOException unknown) {
      return false;
    }
  }

  void openTunnel() {
    try {
      if (tunnel != null) {
        tunnel.open();
      }
    } catch (IOException e) {
      throw new CommandFailed("cannot connect to " + this + ": " + e.getMessage());
    }
  }

  @Nullable SSLContext sslContext() {
    if (tls == null) {
      return null;
    }
    try {
      String chain = pem(tls.directory(), "cert");
      String key = pem(tls.directory(), "key");
      return tls.skipsVerification()
          ? PemContext.trustingAll(chain, key)
          : PemContext.of(pem(tls.directory(), "ca"), chain, key);
    } catch (IOException | PkiException e) {
      String origin = context.isEmpty() ? "DOCKER_CERT_PATH" : "context " + context;
      throw new CommandFailed(origin + ": " + tls.directory() + ": " + e.getMessage());
    }
  }

  private static String pem(Path directory, String name) throws IOException {
    Path file = directory.resolve(name + ".pem");
    return Files.exists(file) ? TextFile.readAscii(file) : "";
  }

  String envVariable(String name) {
    return environment.getOrDefault(name, "");
  }

  /** Returns the Authorization header for SKEP_TOKEN; empty if no token is set. */
  Optional<String> authorization() {
    String token = TextFile.trimmed(envVariable("SKEP_TOKEN"));
    return token.isEmpty() ? Optional.empty() : Optional.of("Bearer " + token);
  }

  /**
   * Returns the environment for a child process, changed to name this daemon and no other. A daemon
   * with TLS needs {@link #childEnvironmentVia}.
   */
  Map<String, String> childEnvironment() {
    openTunnel();
    Map<String, String> variables = new HashMap<>(environment);
    List.of("SKEP_HOST", "DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH")
        .forEach(variables::remove);
    variables.put("DOCKER_HOST", socket().map(path -> "unix://" + path).orElse(uri.toString()));
    variables.computeIfPresent(
        "DOCKER_CONFIG",
        (_, directory) ->
            directory.isEmpty() ? null : Path.of(directory).toAbsolutePath().toString());
    return variables;
  }

  /** Like {@link #childEnvironment}, but points to a local socket that relays to the daemon. */
  Map<String, String> childEnvironmentVia(Path relay) {
    return at(relay.toString(), environment).childEnvironment();
  }

  /** Returns the address as the user gave it, with the name of its Docker context. */
  @Override
  public String toString() {
    return context.isEmpty() ? address : address + " (context " + context + ")";
  }
}
