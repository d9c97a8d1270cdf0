package io.skep.cli.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/** Repairs non-ASCII arguments, which the JVM cannot decode without a locale (cron, CI). */
public final class Arguments {
  private static final char REPLACEMENT_CHARACTER = 0xFFFD;

  private Arguments() {}

  public static boolean hasUndecodable(String text) {
    return text.indexOf(REPLACEMENT_CHARACTER) >= 0;
  }

  /** Decodes damaged arguments again as UTF-8, from {@code /proc/self/cmdline} if that exists. */
  public static String[] repairEncoding(String[] arguments) {
    if (Stream.of(arguments).noneMatch(Arguments::hasUndecodable)) {
      return arguments;
    }
    try {
      byte[] line = Files.readAllBytes(Path.of("/proc/self/cmdline"));
      String[] all = new String(line, StandardCharsets.UTF_8).split("\0", -1);
      int end = all.length - 1;
      return end > arguments.length
          ? Arrays.copyOfRange(all, end - arguments.length, end)
          : arguments;
    } catch (IOException notLinux) {
      return arguments;
    }
  }
}
