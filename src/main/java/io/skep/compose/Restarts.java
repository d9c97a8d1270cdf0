package io.skep.compose;

import io.skep.model.spec.RestartPolicy;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the restart policy of a service. */
final class Restarts {
  private static final RestartPolicy NEVER = new RestartPolicy("none", null, null, null);
  private static final RestartPolicy ON_FAILURE = new RestartPolicy("on-failure", null, 0L, null);

  private Restarts() {}

  static @Nullable RestartPolicy read(Project project, Value service, boolean mustComplete) {
    Value policy = service.get("deploy").get("restart_policy");
    Value restart = service.get("restart");
    if (policy.isSet()) {
      restart.ignoreHarmless("deploy.restart_policy takes precedence");
      return new RestartPolicy(
          policy.get("condition").oneOf("none", "on-failure", "any"),
          policy.get("delay").ifSet(Value::nanos),
          policy.get("max_attempts").ifSet(Value::count),
          policy.get("window").ifSet(Value::nanos));
    }
    if (restart.text().isEmpty() && !mustComplete && project.hasComposeRules(service)) {
      return usual(service, restart);
    }
    return switch (restart.text()) {
      case "", "no" -> mustComplete || project.honours(restart) ? NEVER : null;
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
        restart.refuse("no, always, unless-stopped, on-failure or on-failure:COUNT");
        yield null;
      }
    };
  }

  /**
   * Compose restarts nothing unless it is told to. What may be a seed or a migration must not run
   * twice, not even after a failure; what is evidently a server comes back after one.
   */
  private static RestartPolicy usual(Value service, Value restart) {
    if (Stream.of("ports", "expose").anyMatch(key -> !service.get(key).isBlank())
        || service.get("deploy").get("replicas").count() > 1) {
      return ON_FAILURE;
    }
    restart.note(
        "is not set, so as under Compose nothing starts it again, not even after a reboot");
    return NEVER;
  }
}
