package io.skep.docs;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Markdown file, divided into prose and code.
 *
 * @param prose the text with the lines of code blocks left empty, so that line numbers still hold
 */
record Page(Path file, String text, String prose, List<Block> blocks) {
  private static final Pattern FENCE = Pattern.compile("[ >]*(`{3,}|~{3,})\\s*([^`\\s]*)[^`]*");

  /** A code span may continue on the next line, but not in the next paragraph. */
  private static final Pattern SPAN =
      Pattern.compile("(?s)(?<![`\\\\])(`+)(?!`)(.+?)(?:(?<!`)\\1(?!`)|(\\n\\s*\\n))");

  /** A fenced code block, with the number of the first line of its content. */
  record Block(String language, int line, List<String> lines) {}

  /** A piece of a page, with the number of the line on which it begins. */
  record Piece(int line, String text) {}

  static Page read(Path file) {
    String text = Sources.read(file);
    List<String> prose = new ArrayList<>();
    List<Block> blocks = new ArrayList<>();
    String open = "";
    for (String line : text.lines().toList()) {
      Matcher fence = FENCE.matcher(line);
      boolean isFence = fence.matches();
      prose.add(isFence || !open.isEmpty() ? "" : line);
      if (open.isEmpty() && isFence) {
        open = fence.group(1);
        blocks.add(new Block(fence.group(2), prose.size() + 1, new ArrayList<>()));
      } else if (isFence && fence.group(1).startsWith(open)) {
        open = "";
      } else if (!open.isEmpty()) {
        blocks.getLast().lines().add(line);
      }
    }
    return new Page(file, text, String.join("\n", prose), blocks);
  }

  /** Returns the code spans, each on one line. */
  List<Piece> spans() {
    return SPAN.matcher(prose)
        .results()
        .filter(span -> span.group(3) == null)
        .map(span -> new Piece(lineOf(prose, span), span.group(2).replaceAll("\\n[ >]*", " ")))
        .toList();
  }

  /** Returns the prose with code spans blanked out. */
  String withoutCode() {
    return SPAN.matcher(prose).replaceAll(span -> span.group().replaceAll("[^\\n]", " "));
  }

  /** Returns what the first group of a pattern matches in a text. */
  static List<Piece> find(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(match -> new Piece(lineOf(text, match), match.group(1)))
        .toList();
  }

  private static int lineOf(String text, MatchResult match) {
    return 1 + (int) text.chars().limit(match.start(1)).filter(each -> each == '\n').count();
  }

  /** Returns a message that names the file and the line. */
  String fault(int line, String what) {
    return file + ":" + line + ": " + what;
  }
}
