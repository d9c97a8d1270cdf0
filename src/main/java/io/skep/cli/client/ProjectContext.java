package io.skep.cli.client;

import io.skep.external.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the Docker context that a project's Compose files name, without parsing the files. */
public final class ProjectContext {
  /** The top-level key in a Compose file. */
  public static final String KEY = "x-skep-context";

  /** A regex is used because loading a YAML parser would slow down every command. */
  private static final Pattern LINE =
      Pattern.compile("(?m)^[\"']?" + KEY + "[\"']?\\h*:\\h*[\"']?([^\\s\\h\"'#]+)");

  private ProjectContext() {}

  /** Returns the context of the project in or above a directory; empty if a file is unreadable. */
  public static Optional<String> in(Path directory) {
    String name = "";
    for (Path file : ProjectFiles.find(directory)) {
      try {
        name = ofText(TextFile.read(file)).orElse(name);
      } catch (IOException _) {
        return Optional.empty();
      }
    }
    return Optional.of(name).filter(SwarmContext::isValidName);
  }

  /** Returns the context that the text of a file names, even if it is not valid YAML. */
  public static Optional<String> ofText(String text) {
    return LINE.matcher(text).results().findFirst().map(line -> line.group(1));
  }
}
