package io.skep.cli.whatif;

import io.skep.cli.client.CommandFailed;
import io.skep.model.input.SizeText;
import java.math.BigDecimal;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A number of identical nodes, with the CPUs and memory of each, written as {@code 3:4cpu:8g}. */
record NodeSize(int count, long nanoCpus, long memoryBytes) {
  private static final Pattern SYNTAX =
      Pattern.compile("(?i)([1-9]\\d{0,3}):(\\d{1,4}(?:\\.\\d{1,9})?)(?: ?v?cpus?)?:(.+)");

  static NodeSize parse(String text) {
    Matcher parts = SYNTAX.matcher(text.strip());
    OptionalLong memory = parts.matches() ? SizeText.parse(parts.group(3)) : OptionalLong.empty();
    if (memory.isEmpty()) {
      throw new CommandFailed("add-nodes: " + text + " (expected: COUNT:CPUS:MEMORY as 3:4cpu:8g)");
    }
    return new NodeSize(
        Integer.parseInt(parts.group(1)),
        new BigDecimal(parts.group(2)).movePointRight(9).longValueExact(),
        memory.getAsLong());
  }
}
