package io.skep.orchestrator.oneoff;

import io.skep.model.json.DockerJson;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options for a one-off task ({@code skep run}). No option allows more than docker exec does.
 *
 * @param env variables as {@code NAME=VALUE}; templates are not expanded
 * @param consoleSize the rows and columns of the terminal
 * @param slot the replica whose volumes and template values the task uses
 * @param node a node's hostname or ID
 * @param withEntrypoint whether the command is passed to the entrypoint instead of replacing it
 * @param noInit whether the command is process 1, which ignores the signals that it does not handle
 * @param restores for a backup job's restore command, the slot (such as {@code db.1}) whose new
 *     volumes it fills; null for any other command
 */
@DockerJson
public record RunRequest(
    List<String> cmd,
    List<String> env,
    String user,
    String workingDir,
    List<Long> consoleSize,
    @Nullable Long slot,
    String node,
    boolean tty,
    boolean attachStdin,
    boolean detach,
    boolean withEntrypoint,
    boolean noInit,
    @Nullable String restores) {
  public static final int MAX_CONSOLE_SIZE = 65_535;

  private static final int MAX_TOTAL_LENGTH = 128 << 10;

  /** Variables that make container runtimes add host devices to a new container. */
  private static final Pattern DEVICE_VARIABLES =
      Pattern.compile("NVIDIA_.*|DOCKER_RESOURCE_.*|(?!CUDA_).*_VISIBLE_DEVICES");

  public RunRequest {
    cmd = cmd == null ? List.of() : List.copyOf(cmd);
    env = env == null ? List.of() : List.copyOf(env);
    consoleSize = consoleSize == null ? List.of() : List.copyOf(consoleSize);
    user = Objects.requireNonNullElse(user, "");
    workingDir = Objects.requireNonNullElse(workingDir, "");
    node = Objects.requireNonNullElse(node, "");
  }

  public Optional<String> validationError() {
    if (cmd.isEmpty() || cmd.getFirst().isEmpty()) {
      return invalid("Cmd", "empty", "a command and its arguments");
    }
    String all =
        String.join(" ", cmd) + String.join(" ", env) + user + workingDir + node + restores;
    if (all.length() > MAX_TOTAL_LENGTH) {
      return invalid(
          "command and variables", all.length() + " characters", "<= " + MAX_TOTAL_LENGTH);
    }
    if (all.indexOf(0) >= 0) {
      return invalid("command and variables", "a NUL character", "text");
    }
    if (!workingDir.isEmpty() && !workingDir.startsWith("/")) {
      return invalid("WorkingDir", workingDir, "an absolute path");
    }
    if (!consoleSize.isEmpty()
        && (consoleSize.size() != 2
            || consoleSize.stream().anyMatch(each -> each < 0 || each > MAX_CONSOLE_SIZE))) {
      return invalid(
          "ConsoleSize", consoleSize.toString(), "rows and columns, 0 to " + MAX_CONSOLE_SIZE);
    }
    if (detach && attachStdin) {
      return invalid("AttachStdin", "true", "false with Detach");
    }
    return env.stream().flatMap(variable -> variableError(variable).stream()).findFirst();
  }

  private static Optional<String> invalid(String field, String value, String expected) {
    return Optional.of(field + ": " + value + " (expected: " + expected + ")");
  }

  private static Optional<String> variableError(String variable) {
    String name = nameOf(variable);
    if (name.isEmpty() || name.equals(variable)) {
      return invalid("Env", name.isEmpty() ? "no name" : name, "NAME=VALUE");
    }
    return DEVICE_VARIABLES.matcher(name).matches()
        ? invalid("Env", name, "no variable that selects devices; set it on the service")
        : Optional.empty();
  }

  static String nameOf(String variable) {
    return variable.split("=", 2)[0];
  }

  /** Describes the options for the log and for an approver, without the values of variables. */
  public List<String> details() {
    return Stream.concat(
            env.stream().map(variable -> "env " + nameOf(variable)),
            Stream.of(
                user.isEmpty() ? "" : "user " + user,
                workingDir.isEmpty() ? "" : "in " + workingDir,
                slot == null ? "" : "slot " + slot,
                node.isEmpty() ? "" : "node " + node,
                restores == null ? "" : "restores " + restores,
                withEntrypoint ? "with the entrypoint" : "",
                tty ? "terminal" : attachStdin ? "stdin" : "",
                detach ? "detached" : ""))
        .filter(detail -> !detail.isEmpty())
        .toList();
  }
}
