package io.skep.model.data;

import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.ImageName;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The image and command of a container. Used to distinguish a second instance of a server on a
 * volume from a backup script or a sidecar. The image ID is empty if unknown.
 */
public record Program(String image, String imageId, List<String> entrypoint, List<String> command) {
  /** Programs whose options name what they run, as in {@code sh -c} or {@code java -jar}. */
  private static final Pattern INTERPRETER =
      Pattern.compile(
          "(ba|da|a|z|k)?sh|python[\\d.]*|java|node|ruby|perl|php|tini|dumb-init|env|su|sudo|runuser|setpriv");

  /** Database servers, which count as the same program whatever their image. */
  private static final Set<String> DATABASE_SERVERS =
      Set.of("postgres", "redis-server", "valkey-server");

  public Program {
    entrypoint = List.copyOf(entrypoint);
    command = List.copyOf(command);
  }

  /** Returns the program of a service's spec, without the defaults of its image. */
  public static Program of(ContainerSpec spec) {
    return new Program(
        Objects.requireNonNullElse(spec.image(), ""),
        "",
        Objects.requireNonNullElse(spec.command(), List.of()),
        Objects.requireNonNullElse(spec.args(), List.of()));
  }

  /**
   * Merges in the image's default entrypoint and command, as Docker Engine does. A command that
   * starts with an option is appended to the default command, as most database images do.
   */
  public Program withDefaults(Program imageDefaults) {
    List<String> effectiveEntrypoint = entrypoint.isEmpty() ? imageDefaults.entrypoint : entrypoint;
    boolean usesDefaultCommand =
        command.isEmpty()
            ? entrypoint.isEmpty()
            : command.getFirst().startsWith("-")
                && effectiveEntrypoint.equals(imageDefaults.entrypoint);
    return new Program(
        image,
        imageDefaults.imageId,
        effectiveEntrypoint,
        usesDefaultCommand
            ? Stream.concat(imageDefaults.command.stream(), command.stream()).toList()
            : command);
  }

  /** Whether both run the same command, ignoring options and the version of the image. */
  public boolean sameAs(Program other) {
    List<String> arguments = withoutOptions();
    return arguments.equals(other.withoutOptions())
        && (ImageName.repository(image).equals(ImageName.repository(other.image))
            || (!imageId.isEmpty() && imageId.equals(other.imageId))
            || runsDatabase());
  }

  /** Whether this is a database server that does not lock its files against another container. */
  public boolean runsDatabase() {
    return Stream.concat(entrypoint.stream().limit(1), command.stream().limit(1))
        .anyMatch(word -> DATABASE_SERVERS.contains(word.replaceFirst(".*/", "")));
  }

  /** Returns the words before the first option, or all words if they run an interpreter. */
  private List<String> withoutOptions() {
    List<String> all = Stream.concat(entrypoint.stream(), command.stream()).toList();
    List<String> beforeOptions = all.stream().takeWhile(word -> !word.startsWith("-")).toList();
    String last = beforeOptions.isEmpty() ? "sh" : beforeOptions.getLast().replaceFirst(".*/", "");
    return INTERPRETER.matcher(last).matches() ? all : beforeOptions;
  }
}
