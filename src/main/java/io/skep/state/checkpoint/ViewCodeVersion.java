package io.skep.state.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.state.SwarmView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * A checksum of the code that computes the swarm's state from events. Code with a different
 * checksum may compute a different state from the same events, or store it in a different form.
 */
final class ViewCodeVersion {
  private static final String CLASS_FILE_PATTERN = "io/skep/(model|entity|state)/.*\\.class";
  private static final String CURRENT = compute();

  private ViewCodeVersion() {}

  /** Returns the checksum of all classes involved, as 8 hexadecimal digits. */
  static String current() {
    return CURRENT;
  }

  private static String compute() {
    try {
      // Locates the jar by a resource URL, because classes from the JVM's start-up cache have no
      // code source if their jar was moved, as it is when installed from a package.
      String anchorClass = "io/skep/state/SwarmView.class";
      String url = String.valueOf(SwarmView.class.getResource("/" + anchorClass));
      Path codeLocation =
          Path.of(new URI(url.replace(anchorClass, "").replaceAll("^jar:|!/$", "")));
      CRC32 combined = new CRC32();
      combined.update(
          (Files.isDirectory(codeLocation)
                  ? directoryChecksums(codeLocation)
                  : jarChecksums(codeLocation))
              .toString()
              .getBytes(UTF_8));
      return String.format("%08x", combined.getValue());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Map<String, Long> jarChecksums(Path jar) throws IOException {
    Map<String, Long> checksums = new TreeMap<>();
    try (JarFile file = new JarFile(jar.toFile())) {
      file.stream()
          .filter(entry -> entry.getName().matches(CLASS_FILE_PATTERN))
          .forEach(entry -> checksums.put(entry.getName(), entry.getCrc()));
    }
    return checksums;
  }

  private static Map<String, Long> directoryChecksums(Path directory) throws IOException {
    Map<String, Long> checksums = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory.resolve("io/skep"))) {
      for (Path file : files.toList()) {
        String name = directory.relativize(file).toString();
        if (name.matches(CLASS_FILE_PATTERN)) {
          CRC32 checksum = new CRC32();
          checksum.update(Files.readAllBytes(file));
          checksums.put(name, checksum.getValue());
        }
      }
    }
    return checksums;
  }
}
