package io.skep.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Takes commands from the product's messages, so that tests run what operators would. */
public final class Advice {
  private Advice() {}

  /**
   * The first command in a message that begins with these words. It ends at a quotation mark, at a
   * comment or with its line.
   */
  public static String command(String message, String beginning) {
    // Whole words only: a random ID may contain a short command such as "mv".
    Matcher found =
        Pattern.compile("\\b" + Pattern.quote(beginning) + "\\b[^\"'#\\n]*").matcher(message);
    assertThat(found.find()).as("%s in: %s", beginning, message).isTrue();
    return found.group().strip();
  }

  /** The arguments of that command, without the name of the program. */
  public static String[] arguments(String message, String beginning) {
    return command(message, beginning).split(" ", 2)[1].split(" ");
  }
}
