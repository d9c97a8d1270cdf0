package io.skep.external.registry;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Chooses the login for this node's requests to a registry: first the login stored in the service,
 * and if that is missing or refused, the node's own, where the settings allow it. Thread-safe.
 */
public final class NodeLogins {
  /** For a node that has no logins of its own. */
  public static final NodeLogins NONE =
      new NodeLogins(new RegistryLoginSettings(List.of(), Optional.empty(), Duration.ZERO));

  public interface RegistryRequest<T> {
    /** Sends the request with this {@code X-Registry-Auth} value; empty for no login. */
    T send(String login) throws InterruptedException;
  }

  /** The last attempt's result, and a hint to append to the error if refused (else empty). */
  public record Outcome<T>(T result, String refusalHint) {}

  private final RegistryLoginSettings settings;
  private final Map<String, String> environment;
  private final LongSupplier nanoClock;
  private final Map<String, OwnLogin> loginsByServer = new ConcurrentHashMap<>();

  public NodeLogins(RegistryLoginSettings settings) {
    this(settings, System.getenv(), System::nanoTime);
  }

  NodeLogins(
      RegistryLoginSettings settings, Map<String, String> environment, LongSupplier nanoClock) {
    this.settings = settings;
    this.environment = environment;
    this.nanoClock = nanoClock;
  }

  /** Whether the node's own login may be used for this image. */
  public boolean allowsNodeLogin(String image) {
    return settings.covers(image);
  }

  /**
   * Sends a request with each login in turn, until the registry does not refuse one. Blocks. As in
   * Docker Swarm, the service's login (empty for none) is tried whichever registry it names.
   */
  public <T> Outcome<T> tryLogins(
      String image, String serviceLogin, RegistryRequest<T> attempt, Predicate<T> isRefusal)
      throws InterruptedException {
    Login login = Login.of(serviceLogin);
    Outcome<T> outcome =
        allowsNodeLogin(image)
            ? tryWithNodeLogin(image, serviceLogin, attempt, isRefusal)
            : new Outcome<>(attempt.send(serviceLogin), "");
    String mismatchHint = login.isFor(image) ? "" : " (the stored login is for another registry)";
    return new Outcome<>(
        outcome.result(),
        isRefusal.test(outcome.result()) ? mismatchHint + outcome.refusalHint() : "");
  }

  private <T> Outcome<T> tryWithNodeLogin(
      String image, String serviceLogin, RegistryRequest<T> attempt, Predicate<T> isRefusal)
      throws InterruptedException {
    Optional<T> storedResult =
        Login.of(serviceLogin).isEmpty()
            ? Optional.empty()
            : Optional.of(attempt.send(serviceLogin));
    if (storedResult.isPresent() && !isRefusal.test(storedResult.get())) {
      return new Outcome<>(storedResult.get(), "");
    }
    OwnLogin nodeLogin =
        loginsByServer.computeIfAbsent(
            DockerConfig.server(image),
            server -> new OwnLogin(server, settings, environment, nanoClock));
    OwnLogin.Lookup lookup = nodeLogin.get(""); // "": no login has been refused yet
    String refusedLogin = "";
    // The node's cached login may have expired, so look it up again after a refusal.
    for (int round = 0; round < 2 && hasUntriedLogin(lookup, refusedLogin); round++) {
      T result = attempt.send(lookup.login());
      if (!isRefusal.test(result)) {
        return new Outcome<>(result, "");
      }
      refusedLogin = lookup.login();
      lookup = round == 0 ? nodeLogin.get(refusedLogin) : lookup;
    }
    // If the service has no login, try anonymously, because a public image needs none.
    return new Outcome<>(
        storedResult.isPresent() ? storedResult.get() : attempt.send(""),
        lookup.login().isEmpty()
            ? " (the node has no login of its own: " + lookup.error() + ")"
            : " (the registry refuses the node's own login)");
  }

  private static boolean hasUntriedLogin(OwnLogin.Lookup lookup, String refusedLogin) {
    return !lookup.login().isEmpty() && !lookup.login().equals(refusedLogin);
  }
}
