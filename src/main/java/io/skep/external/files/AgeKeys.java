package io.skep.external.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reads the age keys that encrypt backups and archives. Errors never quote a key. */
public final class AgeKeys {
  private static final Pattern SECRET_KEY =
      Pattern.compile("AGE-SECRET-KEY-1[0-9A-Z]+", Pattern.CASE_INSENSITIVE);
  private static final Pattern PUBLIC_KEY = Pattern.compile("age1[0-9a-z]{58}");

  private AgeKeys() {}

  /**
   * Returns the secret keys in a file, and throws if there is none. Ignores all other text, so the
   * file may be the output of {@code skep backup}, even as JSON, or of {@code age-keygen}.
   */
  public static List<String> secretKeys(Path file) throws IOException {
    List<String> keys =
        SECRET_KEY
            .matcher(TextFile.readAscii(file))
            .results()
            .map(key -> key.group().toUpperCase(Locale.ROOT))
            .toList();
    if (keys.isEmpty()) {
      throw new IOException(file + " has no secret key (expected: a line AGE-SECRET-KEY-1...)");
    }
    return keys;
  }

  /**
   * Returns the public keys in a file, one per line; {@code #} begins a comment. Throws if there is
   * none, or for an invalid line: skipping it would leave its recipient unable to decrypt.
   */
  public static List<String> recipients(Path file) throws IOException {
    List<String> lines = TextFile.readAscii(file).lines().toList();
    List<String> keys = new ArrayList<>();
    for (int line = 0; line < lines.size(); line++) {
      String key = TextFile.trimmed(lines.get(line).split("#", 2)[0]).toLowerCase(Locale.ROOT);
      if (PUBLIC_KEY.matcher(key).matches()) {
        keys.add(key);
      } else if (!key.isEmpty()) {
        String found = SECRET_KEY.matcher(key).find() ? "a secret key" : "no key";
        throw new IOException(
            file + ": line " + (line + 1) + " is " + found + " (expected: a public key, age1...)");
      }
    }
    if (keys.isEmpty()) {
      throw new IOException(file + " has no key (expected: a public key, age1..., on each line)");
    }
    return keys;
  }
}
