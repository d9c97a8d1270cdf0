package io.skep.agent.copy;

import io.skep.model.display.PlainText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An error about the file being processed. The code that walks the tree adds the file's path. */
final class FileException extends IOException {
  private static final int MAX_PATH_LENGTH = 300;

  private final int errno;

  FileException(String message) {
    this(message, 0);
  }

  FileException(String message, int errno) {
    super(message);
    this.errno = errno;
  }

  /** Returns the errno; 0 if the error did not come from a system call. */
  int errno() {
    return errno;
  }

  /** Returns this error with its path, given as the names from the root of the tree. */
  IOException withPath(List<String> pathSegments) {
    String path =
        displayName(
            "/" + String.join("/", pathSegments.stream().filter(it -> !it.isEmpty()).toList()));
    int excess = path.length() - MAX_PATH_LENGTH;
    return new IOException(
        (excess > 0 ? "..." + path.substring(excess) : path) + ": " + getMessage(), this);
  }

  /** Decodes a raw file name, which has one character per byte, as UTF-8 text for users. */
  static String displayName(String name) {
    return PlainText.line(
        new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
  }
}
