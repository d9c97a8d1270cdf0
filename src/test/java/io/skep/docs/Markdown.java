package io.skep.docs;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes Markdown in the style of the manual. */
final class Markdown {
  private static final int WIDTH = 100;

  /** A code span counts as part of one word, so that it stays on one line. */
  private static final Pattern WORD = Pattern.compile("(?:`[^`]*`|\\S)+");

  private static final Pattern CODE =
      Pattern.compile(
          String.join(
              "|",
              "`(?<span>[^`]+)`",
              "(?<!\\w)'(?<quoted>[^']+)'(?!\\w)",
              "(?<![\\w/-])(?:--[a-z][a-z-]*|-[A-Z]\\b|[A-Z]+(?:_[A-Z]+)+|skep\\.[a-z.-]*[a-z])",
              "(?<![\\w/])(?:[a-z]+://|/(?=[a-z]))(?:[\\w/:.?={}-]*\\w)?",
              "VERBS:KINDS\\[:LABELS]|[a-z,]+:[a-z]+(?::[a-z=]+)?|[a-z]+:[A-Z]+|whsec_|\\*"));

  private final StringBuilder text = new StringBuilder();

  /** Puts the commands, options, variables and paths of a plain text in code spans. */
  static String withCode(String plain) {
    return CODE.matcher(plain).replaceAll(found -> Matcher.quoteReplacement(span(found)));
  }

  private static String span(MatchResult found) {
    String code = found.group("quoted") == null ? found.group() : found.group("quoted");
    return found.group("span") == null ? "`" + code + "`" : found.group();
  }

  void heading(int level, String title) {
    block("#".repeat(level) + " " + title);
  }

  void paragraph(String words) {
    block(wrapped("", words));
  }

  void code(String lines) {
    block("```text\n" + lines.stripTrailing() + "\n```");
  }

  void list(List<String> items) {
    block(String.join("\n", items.stream().map(item -> wrapped("- ", item)).toList()));
  }

  /** Adds a table, unless it has no rows. */
  void table(List<String> header, List<List<String>> rows) {
    StringBuilder table = new StringBuilder(row(header)).append("|---".repeat(header.size()));
    table.append("|\n");
    rows.forEach(cells -> table.append(row(cells)));
    block(rows.isEmpty() ? "" : table.toString().strip());
  }

  private static String row(List<String> cells) {
    List<String> escaped = cells.stream().map(cell -> cell.replace("|", "\\|")).toList();
    return "| " + String.join(" | ", escaped) + " |\n";
  }

  private void block(String lines) {
    if (!lines.isEmpty()) {
      text.append(lines).append("\n\n");
    }
  }

  private static String wrapped(String bullet, String words) {
    StringBuilder lines = new StringBuilder(bullet);
    int lineStart = 0;
    for (MatchResult word : WORD.matcher(words).results().toList()) {
      if (lines.length() - lineStart + 1 + word.group().length() > WIDTH) {
        lineStart = lines.append('\n').length();
        lines.append(" ".repeat(bullet.length()));
      } else if (lines.length() > bullet.length()) {
        lines.append(' ');
      }
      lines.append(word.group());
    }
    return lines.toString();
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
