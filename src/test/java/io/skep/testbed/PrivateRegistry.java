package io.skep.testbed;

import static io.skep.testbed.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Debian's {@code docker-registry} on a host's own loopback, with one user. */
public final class PrivateRegistry implements AutoCloseable {
  public static final String ADDRESS = "127.0.0.1:5000";
  public static final String USER = "ci";

  private final EngineHost host;
  private final Path folder;
  private String password = "";
  private @Nullable Process process;

  /** Starts it. */
  public PrivateRegistry(EngineHost host, String password) throws IOException {
    this.host = host;
    this.folder = Files.createTempDirectory(host.folder(), "registry");
    Files.writeString(
        folder.resolve("config.yml"),
        """
        version: 0.1
        storage: {filesystem: {rootdirectory: %1$s/data}}
        http: {addr: "%2$s"}
        auth: {htpasswd: {realm: test, path: %1$s/htpasswd}}
        """
            .formatted(folder, ADDRESS));
    changePassword(password);
  }

  /** Accepts only this password from now on. */
  public void changePassword(String next) throws IOException {
    password = next;
    String bcrypt = "print crypt($ARGV[0], '$2b$04$' . 'a' x 22)";
    String hash = Ran.of(List.of("perl", "-e", bcrypt, next)).orThrow();
    close();
    Files.writeString(folder.resolve("htpasswd"), USER + ":" + hash + "\n");
    process =
        host.inside(List.of("docker-registry", "serve", folder + "/config.yml"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
            .start();
    List<String> ping = List.of("curl", "-s", "--noproxy", "*", ADDRESS + "/v2/");
    await().until(() -> Ran.of(host.inside(ping)).exit() == 0);
  }

  /** Returns a directory for {@code DOCKER_CONFIG} that has a login with this password. */
  public Path loggedIn(String with) throws IOException {
    Path config = Files.createTempDirectory(folder, "client");
    String auth = Base64.getEncoder().encodeToString((USER + ":" + with).getBytes(UTF_8));
    Files.writeString(
        config.resolve("config.json"),
        "{\"auths\": {\"%s\": {\"auth\": \"%s\"}}}".formatted(ADDRESS, auth));
    return config;
  }

  /** Builds a new image that sleeps on the host, and returns its full name. */
  public String build(String name) {
    String image = ADDRESS + "/" + name;
    DockerCli engine = host.docker();
    String container = engine.ok("create", "--stop-signal=KILL", "busybox", "sleep", "999").strip();
    engine.ok("commit", container, image);
    engine.ok("rm", container);
    return image;
  }

  /** Pushes a new image that sleeps, leaves no copy on the host, and returns its full name. */
  public String push(String name) throws IOException {
    String image = build(name);
    DockerCli engine = host.docker();
    ProcessBuilder push = engine.prepare("push", image);
    push.environment().put("DOCKER_CONFIG", loggedIn(password).toString());
    Ran.of(push).orThrow();
    engine.ok("rmi", image);
    return image;
  }

  /** Removes from the host the ended containers, and then the images of this registry. */
  public void cleanHost() {
    DockerCli engine = host.docker();
    engine.ok("container", "prune", "-f");
    List<String> used = engine.lines("ps", "-q").stream().map(this::imageOf).toList();
    engine.lines("images", "-a", "--no-trunc", "--format", "{{.Repository}} {{.ID}}").stream()
        .filter(line -> line.startsWith(ADDRESS))
        .map(line -> line.substring(line.indexOf(' ') + 1))
        .filter(id -> !used.contains(id))
        .distinct()
        .forEach(id -> engine.ok("rmi", "-f", id));
  }

  private String imageOf(String container) {
    return host.docker().ok("inspect", "-f", "{{.Image}}", container).strip();
  }

  @Override
  public void close() {
    EngineHost.kill9(process);
  }
}
