package io.skep.cli.client;

import io.skep.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The Docker context that the Compose files of a project name, for commands that read no files. */
public final class ProjectContext {
  /** The top-level key. */
  public static final String KEY = "x-skep-context";

  /** A line is matched instead of parsed, as loading a YAML parser would slow every command. */
  private static final Pattern LINE =
      Pattern.compile("(?m)^[\"']?" + KEY + "[\"']?[ \\t]*:[ \\t]*[\"']?([^\\s\"'#]+)");

  private ProjectContext() {}

  /** Returns the context of the project in or above a directory. Unreadable files name none. */
  public static Optional<String> in(Path directory) {
    Optional<String> name = Optional.empty();
    for (Path file : ProjectFiles.in(directory)) {
      try {
        Matcher line = LINE.matcher(TextFile.read(file));
        name = line.find() ? Optional.of(line.group(1)) : name;
      } catch (IOException _) {
        return Optional.empty();
      }
    }
    return name.filter(SwarmContext::isName);
  }
}
