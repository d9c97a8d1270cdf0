package io.skep.agent.image;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.model.image.PullFailure;
import io.skep.protocol.login.NodeLogins;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Pulls an image with the service's stored registry login, and if that is missing or rejected, with
 * the node's own where {@link NodeLogins} allows it.
 */
public final class LoggedInPull {
  private LoggedInPull() {}

  /** Behaves like {@link Engine#pull}. */
  public static void run(
      Engine engine, NodeLogins logins, String image, @Nullable String stored, Runnable answered) {
    NodeLogins.Tried<Optional<String>> tried;
    try {
      tried =
          logins.trying(
              image,
              Objects.requireNonNullElse(stored, ""),
              login -> refusal(engine, image, login, answered),
              Optional::isPresent);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("given up while a credential helper runs", e);
    }
    if (tried.result().isPresent()) {
      throw EngineException.refused(tried.result().get() + tried.remark());
    }
  }

  /** Behaves like {@link Engine#askRegistry}, with the logins that a pull would try. */
  public static Optional<String> ask(
      Engine engine, NodeLogins logins, String image, @Nullable String stored) {
    try {
      NodeLogins.Tried<Optional<String>> tried =
          logins.trying(
              image,
              Objects.requireNonNullElse(stored, ""),
              login -> engine.askRegistry(image, login.isEmpty() ? null : login),
              error -> error.filter(words -> PullFailure.ofAnswer(words).mayBeLogin()).isPresent());
      return tried.result().map(words -> words + tried.remark());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("given up while a credential helper runs", e);
    }
  }

  /** Pulls, and returns the registry's message if it rejects the login. Throws other failures. */
  private static Optional<String> refusal(
      Engine engine, String image, String login, Runnable answered) {
    try {
      engine.pull(image, login.isEmpty() ? null : login, answered);
      return Optional.empty();
    } catch (EngineException e) {
      if (e.isTemporary() || !PullFailure.ofAnswer(e.words()).mayBeLogin()) {
        throw e;
      }
      return Optional.of(e.words());
    }
  }
}
