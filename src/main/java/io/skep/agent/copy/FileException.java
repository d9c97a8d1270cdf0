package io.skep.agent.copy;

import io.skep.model.display.PlainText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Something is wrong with the file at hand. Whoever walks the tree knows its path, and adds it. */
final class FileException extends IOException {
  private static final long serialVersionUID = 1;
  private static final int LONGEST_PATH = 300;

  private final int errno;

  FileException(String message) {
    this(message, 0);
  }

  FileException(String message, int errno) {
    super(message);
    this.errno = errno;
  }

  /** The kernel's number for the error; 0 if it is none of the kernel's. */
  int errno() {
    return errno;
  }

  /** Returns the error with the path of these names from the root. */
  IOException at(List<String> names) {
    String path =
        shown("/" + String.join("/", names.stream().filter(it -> !it.isEmpty()).toList()));
    int cut = path.length() - LONGEST_PATH;
    return new IOException(
        (cut > 0 ? "..." + path.substring(cut) : path) + ": " + getMessage(), this);
  }

  /** Returns a name as text for a user. */
  static String shown(String name) {
    return PlainText.line(
        new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
  }
}
