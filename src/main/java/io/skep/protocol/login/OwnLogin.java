package io.skep.protocol.login;

import io.skep.files.TextFile;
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
 * Looks up and caches this node's own login for one registry, from Docker's {@code config.json}.
 * Runs at most one credential helper at a time. Thread-safe.
 */
final class OwnLogin {
  private static final Logger LOG = LoggerFactory.getLogger(OwnLogin.class);

  /** Searched first, because the daemon's systemd unit hides root's home directory. */
  private static final Path BESIDE_SETTINGS = Path.of("/etc/skep/docker");

  private static final Duration KEPT = Duration.ofMinutes(5);

  /** Failures are cached too, so that tasks do not each wait for a broken credential helper. */
  private static final Duration REST = Duration.ofSeconds(5);

  /** Either a value of {@code X-Registry-Auth} or an error message; the other field is empty. */
  record Answer(String login, String trouble) {
    /** Omits the login. */
    @Override
    public String toString() {
      return login.isEmpty() ? trouble : "a login";
    }
  }

  private final String server;
  private final LoginSettings settings;
  private final Map<String, String> environment;
  private final LongSupplier nanos;
  private final ReentrantLock asking = new ReentrantLock();
  private @Nullable Answer last;
  private long end;

  OwnLogin(
      String server, LoginSettings settings, Map<String, String> environment, LongSupplier nanos) {
    this.server = server;
    this.settings = settings;
    this.environment = environment;
    this.nanos = nanos;
  }

  /** Returns the cached result, unless it has expired or is the login that was just refused. */
  Answer get(String refused) throws InterruptedException {
    asking.lockInterruptibly();
    try {
      Answer known = last;
      if (known != null
          && nanos.getAsLong() - end < 0
          && (refused.isEmpty() || !refused.equals(known.login()))) {
        return known;
      }
      Answer next = lookUp();
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (next.login().isEmpty() && !next.equals(known)) {
        LOG.warn("this node has no login for {}: {}", DockerConfig.host(server), next.trouble());
      }
      last = next;
      end = nanos.getAsLong() + (next.login().isEmpty() ? REST : KEPT).toNanos();
      return next;
    } finally {
      asking.unlock();
    }
  }

  private Answer lookUp() {
    List<Path> places = places();
    Path directory =
        places.stream()
            .filter(each -> Files.isRegularFile(each.resolve("config.json")))
            .findFirst()
            .orElse(null);
    if (directory == null) {
      // systemd sets INVOCATION_ID for its services.
      boolean isHidden =
          environment.containsKey("INVOCATION_ID") && places.getLast().startsWith(home());
      return new Answer(
          "",
          "the daemon sees no config.json in "
              + places
              + (isHidden ? ", as systemd hides home directories" : ""));
    }
    Path file = directory.resolve("config.json");
    try {
      return new DockerConfig(TextFile.read(file), file.toString())
          .login(server, new HelperProcesses(forHelpers(directory), settings.timeout()))
          .map(login -> new Answer(login, ""))
          .orElseGet(() -> new Answer("", file + " gives none for this registry"));
    } catch (IOException e) {
      return new Answer("", String.valueOf(e.getMessage()));
    }
  }

  private List<Path> places() {
    String named =
        settings.directory().map(Path::toString).orElse(environment.get("DOCKER_CONFIG"));
    return named == null || named.isEmpty()
        ? List.of(BESIDE_SETTINGS, home().resolve(".docker"))
        : List.of(Path.of(named));
  }

  private Path home() {
    return Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")));
  }

  /** Returns the environment for credential helpers: with a HOME, without Skep's variables. */
  private Map<String, String> forHelpers(Path directory) {
    Map<String, String> variables = new HashMap<>(environment);
    variables.keySet().removeIf(name -> name.startsWith("SKEP_") || name.equals("NOTIFY_SOCKET"));
    variables.put("DOCKER_CONFIG", directory.toString());
    variables.put("HOME", (directory.startsWith(home()) ? home() : directory).toString());
    return variables;
  }
}
