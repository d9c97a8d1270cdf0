package io.skep.external.files;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads text in UTF-8, UTF-16 or UTF-32, with or without a byte order mark, and with any line ends.
 * Each {@link IOException} has a message for users, with the file's name but no content.
 */
public final class TextFile {
  private static final int MAX_SIZE_MIB = 16;
  private static final int MAX_BOM_BYTES = 4;
  private static final String BOM = "\uFEFF";

  /** Files that were joined with {@code cat} have a byte order mark at the start of each part. */
  private static final Pattern LEADING_BOMS = Pattern.compile("(?m)^" + BOM + "+");

  private static final Pattern LINE_END = Pattern.compile("\r{1,2}\n|\r");

  /** Invisible characters that come with pasted text and that {@link String#strip} keeps. */
  private static final String INVISIBLE = BOM + "\u00A0\u200B\u202F";

  private TextFile() {}

  /** The file is too large, or is not valid in any supported encoding. */
  public static final class NotTextException extends IOException {
    private NotTextException(String message) {
      super(message);
    }
  }

  /**
   * Returns the text, with LF line ends. Throws {@link NotTextException} if the encoding is
   * invalid, because guessing a code page could corrupt a password or a label.
   */
  public static String read(Path file) throws IOException {
    byte[] bytes = readBytes(file);
    Charset charset = detectCharset(bytes);
    CharBuffer text = CharBuffer.allocate(bytes.length);
    boolean failed = charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
    String decoded = normalize(text.flip().toString());
    if (failed) {
      long line = 1 + decoded.chars().filter(each -> each == '\n').count();
      throw new NotTextException(
          file + ": line " + line + " is not " + charset + " (expected: a file saved as UTF-8)");
    }
    return decoded;
  }

  /** Like {@link #read}, for ASCII files such as keys, whose comments may be in any code page. */
  public static String readAscii(Path file) throws IOException {
    byte[] bytes = readBytes(file);
    return normalize(new String(bytes, detectCharset(bytes)));
  }

  /** Decodes a stream of any length. Malformed input becomes U+FFFD. */
  public static BufferedReader reader(InputStream stream) throws IOException {
    PushbackInputStream in = new PushbackInputStream(stream, MAX_BOM_BYTES);
    byte[] head = in.readNBytes(MAX_BOM_BYTES);
    Charset charset = detectCharset(head);
    int bomLength = startsWithBom(head, charset) ? BOM.getBytes(charset).length : 0;
    in.unread(head, bomLength, head.length - bomLength);
    return new BufferedReader(new InputStreamReader(in, charset));
  }

  /** Returns a value without the blanks and invisible characters around it. */
  public static String trimmed(String value) {
    int start = 0;
    int end = value.length();
    while (start < end && isBlank(value.charAt(start))) {
      start++;
    }
    while (end > start && isBlank(value.charAt(end - 1))) {
      end--;
    }
    return value.substring(start, end);
  }

  private static boolean isBlank(char character) {
    return Character.isWhitespace(character) || INVISIBLE.indexOf(character) >= 0;
  }

  private static String normalize(String text) {
    return LEADING_BOMS.matcher(LINE_END.matcher(text).replaceAll("\n")).replaceAll("");
  }

  /** Detects the encoding by the BOM, or UTF-16 by the zero byte of a leading ASCII character. */
  private static Charset detectCharset(byte[] head) {
    for (Charset charset : List.of(UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE)) {
      if (startsWithBom(head, charset)) {
        return charset;
      }
    }
    if (head.length < 2 || (head[0] == 0) == (head[1] == 0)) {
      return UTF_8;
    }
    return head[0] == 0 ? UTF_16BE : UTF_16LE;
  }

  private static boolean startsWithBom(byte[] head, Charset charset) {
    byte[] bom = BOM.getBytes(charset);
    return head.length >= bom.length && Arrays.equals(head, 0, bom.length, bom, 0, bom.length);
  }

  private static byte[] readBytes(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes((MAX_SIZE_MIB << 20) + 1);
    } catch (NoSuchFileException e) {
      throw new IOException(file + " cannot be read: no such file", e);
    } catch (AccessDeniedException e) {
      throw new IOException(file + " cannot be read: permission denied", e);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
    if (bytes.length > MAX_SIZE_MIB << 20) {
      throw new NotTextException(
          file + " is too large (expected: at most " + MAX_SIZE_MIB + " MiB of text)");
    }
    return bytes;
  }
}
