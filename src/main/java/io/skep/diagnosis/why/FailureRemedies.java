package io.skep.diagnosis.why;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.display.PlainText;
import io.skep.model.image.PinnedImage;
import io.skep.model.image.PullFailure;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.Ending;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.stack.StackSpec;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The remedies that {@code skep why} suggests for a task's error: the commands to run, if any, and
 * a test of whether a task with another spec would avoid the same failure.
 */
record FailureRemedies(List<String> fixes, Predicate<TaskSpec> avoidsFailure) {
  private static final String MISSING_PATH_ERROR = "bind source path does not exist: ";

  static FailureRemedies of(SwarmView view, Task task, Service service) {
    String error = Objects.requireNonNullElse(task.status().err(), "");
    Ending termination = task.status().ending();
    if (PinnedImage.ofTask(task.spec()).isPresent() && error.contains("no node has the image")) {
      // The image was built locally and deployed by its ID, so no registry has it. A spec with an
      // earlier build would not help, because that build was on the same hosts.
      String stack = service.spec().label(StackSpec.NAMESPACE).orElse("STACK");
      return new FailureRemedies(
          List.of(
              "skep deploy --build "
                  + ShellWords.quoted(stack)
                  + "  # with its files and options; builds the image again"),
          _ -> false);
    }
    // A secret or config without content, as after a restore, fails every spec that uses it.
    return LostSecretAdvice.advice(
            error, task.spec(), service.name(), service.spec().taskTemplate())
        .map(fixes -> new FailureRemedies(fixes, _ -> false))
        .orElseGet(
            () ->
                new FailureRemedies(
                    fixes(view, task, error),
                    other ->
                        (termination == null || !termination.hasExternalCause())
                            && avoids(other, task, error)));
  }

  private static boolean avoids(TaskSpec other, Task task, String error) {
    PullFailure pull = PullFailure.of(error).orElse(null);
    if (pull != null || error.startsWith("No such image")) {
      return pull != PullFailure.LOGIN_REFUSED && !other.image().equals(task.spec().image());
    }
    return Optional.ofNullable(other.containerSpec()).map(ContainerSpec::mounts).stream()
        .flatMap(List::stream)
        .noneMatch(mount -> error.endsWith(MISSING_PATH_ERROR + mount.source()));
  }

  private static List<String> fixes(SwarmView view, Task task, String error) {
    String name = task.serviceName();
    String host =
        Optional.ofNullable(task.nodeId())
            .map(new DisplayNames(view)::node)
            .map(PlainText::line)
            .orElse("its node");
    Ending termination = task.status().ending();
    if (termination != null && termination.kind() == Ending.Kind.OUT_OF_MEMORY) {
      Long limit = termination.memoryLimit();
      return List.of(
          limit == null
              ? "docker service update --reserve-memory BYTES "
                  + name
                  + "  # finds a node with enough"
              : "docker service update --limit-memory %sM %s  # doubles the limit"
                  .formatted(2 * (limit >> 20), name));
    }
    if (error.contains(MISSING_PATH_ERROR)) {
      String path =
          error.substring(error.indexOf(MISSING_PATH_ERROR) + MISSING_PATH_ERROR.length());
      return List.of(
          "mkdir -p %s  # on %s, if the path is right and names a directory"
              .formatted(ShellWords.quoted(path), host));
    }
    if (error.contains("address already in use") || error.contains("port is already allocated")) {
      return List.of("ss -ltunp  # on " + host + ", shows which program has the port");
    }
    String image = task.spec().image();
    String login =
        "docker service update --with-registry-auth %s  # after docker login %s"
            .formatted(name, ImageName.registry(image))
            .strip();
    String changeImage =
        "docker service update --image IMAGE " + name + "  # if the name or tag is wrong";
    return switch (PullFailure.of(error).orElse(null)) {
      case LOGIN_REFUSED -> List.of(login);
      case LOGIN_REFUSED_OR_MISSING -> List.of(changeImage, login);
      case MISSING -> List.of(changeImage);
      case OTHER ->
          List.of(
              "docker pull " + ShellWords.quoted(image) + "  # on " + host + ", until it works");
      case null -> error.startsWith("No such image") ? List.of(changeImage) : List.of();
    };
  }

  /** Returns a command to learn more. It names the service, as a crash loop replaces tasks. */
  static String inspectCommand(SwarmView view, Task task) {
    if (!hasRun(task)) {
      return "docker service inspect --pretty " + task.serviceName();
    }
    boolean nodeIsReady =
        Optional.ofNullable(task.nodeId())
            .flatMap(view::node)
            .filter(node -> node.value().isReady())
            .isPresent();
    return nodeIsReady
        ? "docker service logs --tail 50 " + task.serviceName()
        : "skep output " + task.serviceName();
  }

  /** Whether the task's program has started, and so may have written logs. */
  static boolean hasRun(Task task) {
    ContainerStatus container = task.status().containerStatus();
    return task.runningAt() != null
        || task.outcome() == TaskOutcome.COMPLETED
        || String.valueOf(task.status().err()).contains("non-zero exit")
        || task.status().isUnhealthy()
        || (container != null && container.pid() != 0);
  }
}
