package io.skep.agent.image;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.external.registry.NodeLogins;
import io.skep.model.image.PullFailure;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Pulls an image with the service's stored registry login, and if that is missing or rejected, with
 * the node's own where {@link NodeLogins} allows it.
 */
public final class AuthenticatedPull {
  private AuthenticatedPull() {}

  /** Behaves like {@link Engine#pull}. */
  public static void run(
      Engine engine,
      NodeLogins logins,
      String image,
      @Nullable String serviceLogin,
      Runnable onResponse) {
    NodeLogins.Outcome<Optional<String>> outcome;
    try {
      outcome =
          logins.tryLogins(
              image,
              Objects.requireNonNullElse(serviceLogin, ""),
              login -> tryPull(engine, image, login, onResponse),
              Optional::isPresent);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted while a credential helper runs", e);
    }
    if (outcome.result().isPresent()) {
      throw EngineException.refused(outcome.result().get() + outcome.refusalHint());
    }
  }

  /** Behaves like {@link Engine#checkRegistryAccess}, with the logins that a pull would try. */
  public static Optional<String> checkAccess(
      Engine engine, NodeLogins logins, String image, @Nullable String serviceLogin) {
    try {
      NodeLogins.Outcome<Optional<String>> outcome =
          logins.tryLogins(
              image,
              Objects.requireNonNullElse(serviceLogin, ""),
              login -> engine.checkRegistryAccess(image, login.isEmpty() ? null : login),
              error ->
                  error
                      .filter(message -> PullFailure.ofEngineError(message).mayBeAuthError())
                      .isPresent());
      return outcome.result().map(message -> message + outcome.refusalHint());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted while a credential helper runs", e);
    }
  }

  /** Pulls, and returns the registry's message if it rejects the login. Throws other failures. */
  private static Optional<String> tryPull(
      Engine engine, String image, String login, Runnable onResponse) {
    try {
      engine.pull(image, login.isEmpty() ? null : login, onResponse);
      return Optional.empty();
    } catch (EngineException e) {
      if (e.isTemporary() || !PullFailure.ofEngineError(e.message()).mayBeAuthError()) {
        throw e;
      }
      return Optional.of(e.message());
    }
  }
}
