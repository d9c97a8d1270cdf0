package io.skep.cli.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.cli.tools.ProcessContext;
import io.skep.external.files.Directories;
import io.skep.external.files.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Compose and env files as they are passed to Docker's tools. If one is piped in or is not
 * plain UTF-8, the tools read a private mirror of the directory tree, with converted copies of
 * these files and links to everything else.
 */
final class ComposeSources implements AutoCloseable {
  private final Path tempDir;
  private final Path mirror;
  private final ComposeScan scan = new ComposeScan();
  private final List<Path> composePaths = new ArrayList<>();
  private final Map<Path, String> envTexts = new LinkedHashMap<>();
  private Path directory = Path.of("");
  private boolean mirrored;

  ComposeSources() throws IOException {
    tempDir = Files.createTempDirectory("skep-compose").toRealPath();
    mirror = tempDir.resolve("mirror");
  }

  void load(ChosenFiles chosen, ProcessContext shell) throws IOException {
    directory = chosen.directory();
    for (Path file : chosen.env()) {
      String text = EnvText.read(readablePath(file, shell));
      Path path = logicalPath(file);
      envTexts.put(path, text);
      scan.addEnv(path, text);
    }
    for (Path file : chosen.compose()) {
      composePaths.add(logicalPath(file));
      scan.addCompose(composePaths.getLast(), TextFile.read(readablePath(file, shell)), directory);
    }
    for (Map.Entry<Path, String> file : scan.fileTexts().entrySet()) {
      mirrored |=
          !Files.isRegularFile(file.getKey())
              || !Arrays.equals(Files.readAllBytes(file.getKey()), file.getValue().getBytes(UTF_8));
    }
    if (mirrored) {
      writeCopies();
      linkOtherFiles();
    }
  }

  ComposeScan scan() {
    return scan;
  }

  Path directory() {
    return toolPath(directory);
  }

  List<Path> composeFiles() {
    return composePaths.stream().map(this::toolPath).toList();
  }

  /** Returns the env files for interpolation, in order, with their text. */
  Map<Path, String> envFiles() {
    return envFilesWith(Map.of());
  }

  /** Like {@link #envFiles}, but preceded by a Compose include's env files, which they override. */
  Map<Path, String> envFilesWith(Map<Path, String> included) {
    Map<Path, String> files = new LinkedHashMap<>();
    included.forEach((file, text) -> files.put(toolPath(file), text));
    envTexts.forEach((file, text) -> files.put(toolPath(file), text));
    return files;
  }

  /** Writes a private temporary file, which {@link #close} deletes. */
  Path writeTempFile(String name, String text) throws IOException {
    return Files.writeString(tempDir.resolve(name), text);
  }

  /** Replaces mirror paths in a tool's output with the user's original paths. */
  String withOriginalPaths(String text) {
    return text.replace(mirror + "/", "/").replace(mirror.toString(), "/");
  }

  @Override
  public void close() throws IOException {
    Directories.delete(tempDir);
  }

  private Path readablePath(Path file, ProcessContext shell) throws IOException {
    if (!file.equals(ChosenFiles.STANDARD_INPUT)) {
      return file;
    }
    Path copy = tempDir.resolve("standard-input");
    if (Files.exists(copy)) {
      throw new IOException("- is named twice (expected: one file from standard input)");
    }
    // Reads more than TextFile's size limit, so that oversized input is refused, not truncated.
    return Files.write(copy, shell.input().readNBytes(32 << 20));
  }

  /** Returns the file's path, or for piped input a placeholder in the project directory. */
  private Path logicalPath(Path file) {
    if (file.equals(ChosenFiles.STANDARD_INPUT) || file.startsWith("/dev/stdin")) {
      return directory.resolve("(standard input)");
    }
    return Files.isRegularFile(file)
        ? file
        : directory.resolve("(pipe " + file.getFileName() + ")");
  }

  private Path toolPath(Path path) {
    return mirrored
        ? mirror.resolve(Objects.requireNonNull(path.getRoot()).relativize(path))
        : path;
  }

  private void writeCopies() throws IOException {
    for (Map.Entry<Path, String> file : scan.fileTexts().entrySet()) {
      String text = file.getValue();
      for (String reference : scan.absoluteReferences()) {
        text =
            text.replaceAll(
                "(?<=[\\s\"'\\[,])" + Pattern.quote(reference) + "(?=[\\s\"'\\]},]|$)",
                Matcher.quoteReplacement(mirror + reference));
      }
      Path copy = toolPath(file.getKey());
      Files.createDirectories(Objects.requireNonNull(copy.getParent()));
      Files.writeString(copy, text);
    }
  }

  /** Links all other files. Runs after the copies, so that nothing is written through a link. */
  private void linkOtherFiles() throws IOException {
    Set<Path> parents = new HashSet<>();
    scan.fileTexts()
        .keySet()
        .forEach(
            file ->
                Stream.iterate(file.getParent(), Objects::nonNull, Path::getParent)
                    .forEach(parents::add));
    for (Path parent : parents.stream().filter(Files::isReadable).toList()) {
      try (Stream<Path> entries = Files.list(parent)) {
        for (Path entry : entries.toList()) {
          if (!Files.exists(toolPath(entry), LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(toolPath(entry), entry);
          }
        }
      }
    }
  }
}
