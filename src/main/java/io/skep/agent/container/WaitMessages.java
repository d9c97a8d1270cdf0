package io.skep.agent.container;

import io.skep.agent.engine.ContainerView;
import io.skep.model.display.PlainText;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Healthcheck;
import io.skep.protocol.AssignedTask;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** The messages with which a task's status says what the task is waiting for on its node. */
public final class WaitMessages {
  public static final String SECRET_DRIVERS =
      "waiting for the leader to get its secrets from their drivers";

  /** Keeps a long error of the engine or a registry from filling the swarm's event log. */
  private static final int MAX_LENGTH = 1000;

  private WaitMessages() {}

  /** Returns the default message for a step, for when no more specific reason is known. */
  public static String forStep(AssignedTask task, TaskPlan step, boolean pullFinished) {
    return switch (step) {
      // A pinned image is in no registry, so it is copied from another node.
      case TaskPlan.Prepare _ when !pullFinished && PinnedImage.ofTask(task.spec()).isPresent() ->
          "waiting for another node to send image " + TaskWork.image(task).replaceFirst("@.*", "");
      case TaskPlan.Prepare _ when !pullFinished ->
          "waiting for the engine to pull image " + TaskWork.image(task).replaceFirst("@.*", "");
      case TaskPlan.Prepare _ -> "waiting for the engine to create the container";
      case TaskPlan.Start _ -> "waiting for the engine to start the container";
      case TaskPlan.ShutDown _ ->
          "waiting for the container to stop (grace period "
              + format(TaskWork.stopGracePeriod(task))
              + ")";
      case TaskPlan.EnterState _, TaskPlan.Inspect _, TaskPlan.Idle _ -> "";
    };
  }

  static String healthCheck(AssignedTask task, ContainerView container) {
    return "waiting for the health check to pass"
        + healthcheckOf(task)
            .filter(check -> check.interval() > 0)
            .map(check -> ", whose interval is " + format(Duration.ofNanos(check.interval())))
            .orElse("")
        + ignoredStartInterval(task, container);
  }

  /** Returns a suffix for a message if the engine ignores the health check's start interval. */
  static String ignoredStartInterval(AssignedTask task, ContainerView container) {
    return healthcheckOf(task).filter(check -> check.startInterval() > 0).isPresent()
            && !container.hasStartInterval()
        ? " (the start interval is ignored: it needs Docker Engine 25 or later)"
        : "";
  }

  private static Optional<Healthcheck> healthcheckOf(AssignedTask task) {
    return Optional.ofNullable(task.spec().containerSpec()).map(ContainerSpec::healthcheck);
  }

  public static String toSingleLine(String text) {
    String line = PlainText.line(text.strip());
    return line.length() <= MAX_LENGTH ? line : line.substring(0, MAX_LENGTH) + "...";
  }

  private static String format(Duration duration) {
    return duration.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }
}
