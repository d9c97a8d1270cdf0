package io.skep.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** Makes, finds and shows the inputs of targets. */
public final class Inputs {
  /** Has a folder for each target, with the inputs that once broke a law. */
  static final Path KEPT = Path.of("src/test/resources/fuzz");

  private static final Pattern REPETITION = Pattern.compile("(?s)<<([0-9]{1,6})\\*(.{1,64}?)>>");
  private static final int LARGEST = 256 * 1024;
  private static final int SHOWN = 2_000;

  private Inputs() {}

  /** Converts texts that have one character for each byte. */
  public static List<byte[]> of(String... texts) {
    return Stream.of(texts).map(text -> text.getBytes(ISO_8859_1)).toList();
  }

  /** Reads a file of {@code src/test/resources}. */
  public static byte[] resource(String path) throws IOException {
    return Files.readAllBytes(Path.of("src/test/resources", path));
  }

  /** Compresses bytes. */
  public static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    }
    return packed.toByteArray();
  }

  /** Whether the bytes begin as those of {@link #gzip} do. */
  public static boolean isGzip(byte[] bytes) {
    return bytes.length > 1 && bytes[0] == 0x1f && bytes[1] == (byte) 0x8b;
  }

  /** The files that are kept for a target. */
  static List<Path> kept(String target) throws IOException {
    if (!Files.isDirectory(KEPT.resolve(target))) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(KEPT.resolve(target))) {
      return files.sorted().toList();
    }
  }

  /**
   * Replaces each {@code <<COUNT*TEXT>>} by that many copies, as far as 256 KiB allow. So a small
   * change reaches inputs that are long or deep, and their files stay readable.
   */
  static byte[] expanded(byte[] compact) {
    Matcher found = REPETITION.matcher(new String(compact, ISO_8859_1));
    StringBuilder all = new StringBuilder();
    while (found.find()) {
      found.appendReplacement(all, "");
      int fitting = Math.max(0, LARGEST - all.length()) / found.group(2).length();
      all.repeat(found.group(2), Math.min(fitting, Integer.parseInt(found.group(1))));
    }
    return found.appendTail(all).toString().getBytes(ISO_8859_1);
  }

  /** Shows the beginning of an input in one line. */
  static String shown(byte[] input) {
    return escaped(Arrays.copyOf(input, Math.min(input.length, SHOWN)))
        + (input.length > SHOWN ? "..." : "");
  }

  /** Writes bytes as in a dictionary of libFuzzer. */
  static String escaped(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte each : bytes) {
      if (each < ' ' || each > '~' || each == '"' || each == '\\') {
        text.append("\\x").append(HexFormat.of().toHexDigits(each));
      } else {
        text.append((char) each);
      }
    }
    return text.toString();
  }
}
