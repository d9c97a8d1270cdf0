package io.skep.cli.migration;

import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.external.files.AtomicFile;
import io.skep.migration.compose.ComposeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Exports the services of a swarm as a Compose file. */
public final class ComposeExport {
  private ComposeExport() {}

  /** Translates a stack ("" for all services). The file is null if the result is only printed. */
  public static ComposeFile read(ApiClient api, String stack, @Nullable Path file) {
    String name = file == null ? null : String.valueOf(file.getFileName());
    ComposeFile composeFile = new ComposeFile(SwarmReader.objects(api), stack, name);
    if (composeFile.isEmpty()) {
      throw new CommandFailed(
          stack.isEmpty() ? "the swarm has no services" : "nothing found in stack: " + stack);
    }
    return composeFile;
  }

  public static void save(ComposeFile composeFile, Path file) throws IOException {
    write(file, composeFile.yaml().getBytes(StandardCharsets.UTF_8));
    for (Map.Entry<String, byte[]> config : composeFile.configs().entrySet()) {
      write(file.resolveSibling(config.getKey()), config.getValue());
    }
  }

  /**
   * Writes a file. A new file is readable only by its owner, because environment variables may be
   * secret; an existing file keeps its mode. A link, device or pipe is written to, not replaced.
   */
  private static void write(Path file, byte[] content) throws IOException {
    if (Files.notExists(file)) {
      AtomicFile.replaceForUser(file, content);
    } else if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
      AtomicFile.replaceForUser(file, content);
      if (!Files.getPosixFilePermissions(file).equals(mode)) {
        Files.setPosixFilePermissions(file, mode);
      }
    } else {
      Files.write(file, content);
    }
  }
}
