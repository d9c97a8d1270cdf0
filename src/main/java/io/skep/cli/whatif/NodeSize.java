package io.skep.cli.whatif;

import io.skep.cli.client.CommandFailed;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A number of equal nodes, written as {@code 3:4cpu:8g}.
 *
 * @param nanoCpus CPUs of each, in 1e-9
 * @param memoryBytes memory of each
 */
record NodeSize(int count, long nanoCpus, long memoryBytes) {
  private static final Pattern FORM =
      Pattern.compile("([1-9]\\d{0,3}):(\\d{1,4}(?:\\.\\d{1,3})?)cpus?:(\\d{1,6})([mgt])b?");

  /** Parses the text; throws {@link CommandFailed}. */
  static NodeSize parse(String text) {
    Matcher parts = FORM.matcher(text.toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      throw new CommandFailed("add-nodes: " + text + " (expected: COUNT:CPUS:MEMORY as 3:4cpu:8g)");
    }
    int shift =
        switch (parts.group(4)) {
          case "m" -> 20;
          case "g" -> 30;
          default -> 40;
        };
    return new NodeSize(
        Integer.parseInt(parts.group(1)),
        new BigDecimal(parts.group(2)).movePointRight(9).longValueExact(),
        Long.parseLong(parts.group(3)) << shift);
  }
}
