package io.skep.daemon.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Parses a settings file of this or an earlier release. */
public final class SettingsFile {
  /** HOCON ends a comment only at LF, so after a lone CR it would swallow the next lines. */
  private static final Pattern COMMENT_WITHOUT_END = Pattern.compile("(#|//)[^\r\n]*\r+[^\r\n]");

  private SettingsFile() {}

  /** Returns the file's settings, with the current names of classes that have moved. */
  public static Config parse(Path file) {
    if (Files.isRegularFile(file)) { // a pipe can be read only once
      requireText(file);
    }
    return MovedClasses.withCurrentNames(
        ConfigFactory.parseFile(
            file.toFile(), ConfigParseOptions.defaults().setAllowMissing(false)));
  }

  private static void requireText(Path file) {
    String text;
    try {
      text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new ConfigException.Generic(file + ": " + e, e);
    }
    if (text.indexOf('\0') >= 0) {
      throw new ConfigException.Generic(
          file + ": has zero bytes, as in UTF-16 (expected: text that is saved as UTF-8)");
    }
    if (COMMENT_WITHOUT_END.matcher(text).find()) {
      throw new ConfigException.Generic(file + ": has lines that end in CR (expected: LF or CRLF)");
    }
  }
}
