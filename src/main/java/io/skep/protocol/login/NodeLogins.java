package io.skep.protocol.login;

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
      new NodeLogins(new LoginSettings(List.of(), Optional.empty(), Duration.ZERO));

  /** A request to a registry. */
  public interface Attempt<T> {
    /** Sends the request with this {@code X-Registry-Auth} value; empty for no login. */
    T with(String login) throws InterruptedException;
  }

  /** The last attempt's result, and a hint to append to the error if refused (else empty). */
  public record Tried<T>(T result, String remark) {}

  private final LoginSettings settings;
  private final Map<String, String> environment;
  private final LongSupplier nanos;
  private final Map<String, OwnLogin> own = new ConcurrentHashMap<>();

  public NodeLogins(LoginSettings settings) {
    this(settings, System.getenv(), System::nanoTime);
  }

  NodeLogins(LoginSettings settings, Map<String, String> environment, LongSupplier nanos) {
    this.settings = settings;
    this.environment = environment;
    this.nanos = nanos;
  }

  /** Whether the node's own login may be used for this image. */
  public boolean covers(String image) {
    return settings.covers(image);
  }

  /**
   * Sends a request with each login in turn, until the registry does not refuse one. Blocks.
   *
   * @param stored the service's login; empty for none. As in Docker Swarm, it is tried whichever
   *     registry it names.
   */
  public <T> Tried<T> trying(
      String image, String stored, Attempt<T> attempt, Predicate<T> isRefusal)
      throws InterruptedException {
    Login login = Login.of(stored);
    Tried<T> tried =
        covers(image)
            ? withOwn(image, stored, attempt, isRefusal)
            : new Tried<>(attempt.with(stored), "");
    String foreign = login.isFor(image) ? "" : " (the stored login is for another registry)";
    return new Tried<>(
        tried.result(), isRefusal.test(tried.result()) ? foreign + tried.remark() : "");
  }

  private <T> Tried<T> withOwn(
      String image, String stored, Attempt<T> attempt, Predicate<T> isRefusal)
      throws InterruptedException {
    Optional<T> withStored =
        Login.of(stored).isEmpty() ? Optional.empty() : Optional.of(attempt.with(stored));
    if (withStored.isPresent() && !isRefusal.test(withStored.get())) {
      return new Tried<>(withStored.get(), "");
    }
    OwnLogin source =
        own.computeIfAbsent(
            DockerConfig.server(image),
            server -> new OwnLogin(server, settings, environment, nanos));
    OwnLogin.Answer answer = source.get("");
    String refused = "";
    // The node's cached login may have expired, so look it up again after a refusal.
    for (int round = 0; round < 2 && isNew(answer, refused); round++) {
      T result = attempt.with(answer.login());
      if (!isRefusal.test(result)) {
        return new Tried<>(result, "");
      }
      refused = answer.login();
      answer = round == 0 ? source.get(refused) : answer;
    }
    // If the service has no login, try anonymously, because a public image needs none.
    return new Tried<>(
        withStored.isPresent() ? withStored.get() : attempt.with(""),
        answer.login().isEmpty()
            ? " (the node has no login of its own: " + answer.trouble() + ")"
            : " (the registry refuses the node's own login)");
  }

  private static boolean isNew(OwnLogin.Answer answer, String refused) {
    return !answer.login().isEmpty() && !answer.login().equals(refused);
  }
}
