package io.skep.external.registry;

import io.skep.external.files.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up and caches this node's own login (the credentials from {@code docker login}) for one
 * registry, from Docker's {@code config.json}. Runs one credential helper at a time. Thread-safe.
 */
final class OwnLogin {
  private static final Logger LOG = LoggerFactory.getLogger(OwnLogin.class);

  /** Searched first, because the daemon's systemd unit hides root's home directory. */
  private static final Path SYSTEM_CONFIG_DIR = Path.of("/etc/skep/docker");

  private static final Duration LOGIN_TTL = Duration.ofMinutes(5);

  /** Failures are cached too, so that tasks do not each wait for a broken credential helper. */
  private static final Duration FAILURE_TTL = Duration.ofSeconds(5);

  /** Either a value of {@code X-Registry-Auth} or an error message; the other field is empty. */
  record Lookup(String login, String error) {
    /** Omits the credentials, to keep them out of logs. */
    @Override
    public String toString() {
      return login.isEmpty() ? error : "a login";
    }
  }

  private final String server;
  private final RegistryLoginSettings settings;
  private final Map<String, String> environment;
  private final LongSupplier nanoClock;
  private final ReentrantLock lookupLock = new ReentrantLock();
  private @Nullable Lookup cached;
  private long expiresAtNanos;

  OwnLogin(
      String server,
      RegistryLoginSettings settings,
      Map<String, String> environment,
      LongSupplier nanoClock) {
    this.server = server;
    this.settings = settings;
    this.environment = environment;
    this.nanoClock = nanoClock;
  }

  /** Returns the cached result, unless it has expired or is the login that was just refused. */
  Lookup get(String refusedLogin) throws InterruptedException {
    lookupLock.lockInterruptibly();
    try {
      Lookup previous = cached;
      if (previous != null
          && nanoClock.getAsLong() - expiresAtNanos < 0
          && (refusedLogin.isEmpty() || !refusedLogin.equals(previous.login()))) {
        return previous;
      }
      Lookup next = lookUp();
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (next.login().isEmpty() && !next.equals(previous)) {
        LOG.warn("this node has no login for {}: {}", DockerConfig.host(server), next.error());
      }
      cached = next;
      expiresAtNanos =
          nanoClock.getAsLong() + (next.login().isEmpty() ? FAILURE_TTL : LOGIN_TTL).toNanos();
      return next;
    } finally {
      lookupLock.unlock();
    }
  }

  private Lookup lookUp() {
    List<Path> candidates = configDirectories();
    Path directory =
        candidates.stream()
            .filter(each -> Files.isRegularFile(each.resolve("config.json")))
            .findFirst()
            .orElse(null);
    if (directory == null) {
      // systemd sets INVOCATION_ID for its services.
      boolean isHomeHidden =
          environment.containsKey("INVOCATION_ID") && candidates.getLast().startsWith(home());
      return new Lookup(
          "",
          "the daemon sees no config.json in "
              + candidates
              + (isHomeHidden ? ", as systemd hides home directories" : ""));
    }
    Path file = directory.resolve("config.json");
    try {
      return new DockerConfig(TextFile.read(file), file.toString())
          .authHeader(server, new HelperProcesses(helperEnvironment(directory), settings.timeout()))
          .map(login -> new Lookup(login, ""))
          .orElseGet(() -> new Lookup("", file + " gives none for this registry"));
    } catch (IOException e) {
      return new Lookup("", String.valueOf(e.getMessage()));
    }
  }

  private List<Path> configDirectories() {
    String configured =
        settings.directory().map(Path::toString).orElse(environment.get("DOCKER_CONFIG"));
    return configured == null || configured.isEmpty()
        ? List.of(SYSTEM_CONFIG_DIR, home().resolve(".docker"))
        : List.of(Path.of(configured));
  }

  private Path home() {
    return Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")));
  }

  /** Returns the environment for credential helpers: with a HOME, without Skep's variables. */
  private Map<String, String> helperEnvironment(Path directory) {
    Map<String, String> variables = new HashMap<>(environment);
    variables.keySet().removeIf(name -> name.startsWith("SKEP_") || name.equals("NOTIFY_SOCKET"));
    variables.put("DOCKER_CONFIG", directory.toString());
    variables.put("HOME", (directory.startsWith(home()) ? home() : directory).toString());
    return variables;
  }
}
