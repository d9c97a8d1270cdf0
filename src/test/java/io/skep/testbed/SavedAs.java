package io.skep.testbed;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

/** The ways in which editors and shells save the same text. */
public enum SavedAs {
  UNIX("UTF-8", "", "\n"),
  WINDOWS("UTF-8", "", "\r\n"),
  OLD_MAC("UTF-8", "", "\r"),
  NOTEPAD("UTF-8", "\uFEFF", "\r\n"),
  POWERSHELL("UTF-16LE", "\uFEFF", "\r\n"),
  BIG_ENDIAN("UTF-16BE", "\uFEFF", "\n"),
  UTF_16_WITHOUT_MARK("UTF-16LE", "", "\n"),
  UTF_32("UTF-32LE", "\uFEFF", "\n");

  private final String charset;
  private final String mark;
  private final String lineEnd;

  SavedAs(String charset, String mark, String lineEnd) {
    this.charset = charset;
    this.mark = mark;
    this.lineEnd = lineEnd;
  }

  /** Returns the bytes of a text whose lines end with {@code \n}. */
  public byte[] bytes(String text) {
    return (mark + text.replace("\n", lineEnd)).getBytes(Charset.forName(charset));
  }

  /** Writes such a text, and returns the file. */
  public Path write(Path file, String text) throws IOException {
    return Files.write(file, bytes(text));
  }
}
