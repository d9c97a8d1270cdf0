package io.skep.compose;

import io.skep.model.spec.RestartPolicy;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the restart policy of a service in a Compose file. */
final class Restarts {
  private static final RestartPolicy NEVER = new RestartPolicy("none", null, null, null);
  private static final RestartPolicy ON_FAILURE = new RestartPolicy("on-failure", null, 0L, null);

  private Restarts() {}

  // Returns null for Swarm's default. A stack file ignores "restart: no", with a warning.
  static @Nullable RestartPolicy read(Project project, Value service, Dependencies dependencies) {
    boolean mustComplete = dependencies.isAwaitedToComplete(service);
    Value policy = service.get("deploy").get("restart_policy");
    Value restart = service.get("restart");
    if (policy.isSet()) {
      // harmless: the service behaves the same
      restart.ignoreHarmless("deploy.restart_policy takes precedence");
      return new RestartPolicy(
          policy.get("condition").oneOf("none", "on-failure", "any"),
          policy.get("delay").ifSet(Value::durationNanos),
          policy.get("max_attempts").ifSet(Value::nonNegative),
          policy.get("window").ifSet(Value::durationNanos));
    }
    if (restart.text().isEmpty() && !mustComplete && project.followsComposeRules(service)) {
      return defaultPolicy(
          looksLikeServer(service) || dependencies.isAwaitedToBeHealthy(service), restart);
    }
    return switch (restart.text()) {
      case "", "no" -> mustComplete || project.appliesElseWarn(restart) ? NEVER : null;
      case "always", "unless-stopped" -> {
        if (mustComplete) {
          restart.ignore("another service waits for this one to complete");
        }
        yield mustComplete ? NEVER : new RestartPolicy("any", null, null, null);
      }
      case "on-failure" -> ON_FAILURE;
      case String text when text.matches("on-failure:\\d{1,9}") ->
          new RestartPolicy("on-failure", null, Long.valueOf(text.split(":", 2)[1]), null);
      default -> {
        // Reports an error; the argument lists the expected values.
        restart.refuse("no, always, unless-stopped, on-failure or on-failure:COUNT");
        yield null;
      }
    };
  }

  /**
   * Returns the policy for a service that sets none. Compose never restarts such a service, and a
   * seed or migration job must not run twice, so only an evident server restarts on failure.
   */
  private static RestartPolicy defaultPolicy(boolean isServer, Value restart) {
    if (isServer) {
      return ON_FAILURE;
    }
    restart.warn(
        "is not set, so nothing starts the service again after a crash, a reboot or a drain; set"
            + " restart: unless-stopped for a server, or restart: \"no\" for what runs once");
    return NEVER;
  }

  private static boolean looksLikeServer(Value service) {
    Value check = service.get("healthcheck");
    return Stream.of("ports", "expose").anyMatch(key -> !service.get(key).isBlank())
        || Stream.of(service.get("deploy").get("replicas"), service.get("scale"))
            .anyMatch(replicas -> replicas.nonNegative() > 1)
        || (!check.isBlank()
            && !check.get("disable").flag()
            && !check.get("test").texts().equals(List.of("NONE")));
  }
}
