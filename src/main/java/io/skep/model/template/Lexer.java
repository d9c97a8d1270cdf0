package io.skep.model.template;

import java.util.ArrayList;
import java.util.List;

/** Splits a Go template into text and actions (in double braces), and actions into tokens. */
final class Lexer {
  private static final String OPEN = "{{";
  private static final String CLOSE = "}}";

  /** Literal text, or the tokens of an action. */
  sealed interface Part {}

  record Text(String text) implements Part {}

  record Action(List<Token> tokens, int offset) implements Part {}

  private final String source;
  private final String name;
  private int position;

  Lexer(String name, String source) {
    this.name = name;
    this.source = source;
  }

  List<Part> parts() {
    List<Part> parts = new ArrayList<>();
    boolean trimNext = false;
    while (position < source.length()) {
      int open = source.indexOf(OPEN, position);
      String text = source.substring(position, open < 0 ? source.length() : open);
      if (trimNext) {
        text = text.stripLeading();
      }
      if (open < 0) {
        addText(parts, text);
        break;
      }
      position = open + OPEN.length();
      if (source.startsWith("- ", position)) {
        text = text.stripTrailing();
        position += 2;
      }
      addText(parts, text);
      if (source.startsWith("/*", position)) {
        skipComment();
      } else {
        parts.add(new Action(readAction(), open));
      }
      trimNext = source.startsWith("-" + CLOSE, position - CLOSE.length() - 1);
    }
    return parts;
  }

  private static void addText(List<Part> parts, String text) {
    if (!text.isEmpty()) {
      parts.add(new Text(text));
    }
  }

  private void skipComment() {
    int end = source.indexOf("*/", position);
    if (end < 0) {
      throw syntaxError("unclosed comment");
    }
    position = end + 2;
    if (source.startsWith(" -", position)) {
      position += 2;
    }
    if (!source.startsWith(CLOSE, position)) {
      throw syntaxError("comment ends before closing delimiter");
    }
    position += CLOSE.length();
  }

  private List<Token> readAction() {
    List<Token> tokens = new ArrayList<>();
    while (true) {
      while (position < source.length() && Character.isWhitespace(source.charAt(position))) {
        position++;
      }
      if (position >= source.length()) {
        throw syntaxError("unclosed action");
      }
      if (source.startsWith("-" + CLOSE, position)) {
        position += 1 + CLOSE.length();
        return tokens;
      }
      if (source.startsWith(CLOSE, position)) {
        position += CLOSE.length();
        return tokens;
      }
      tokens.add(readToken());
    }
  }

  private Token readToken() {
    int offset = position;
    char c = source.charAt(position);
    return switch (c) {
      case '|' -> readSingleCharacter(Token.Kind.PIPE);
      case '(' -> readSingleCharacter(Token.Kind.LEFT_PAREN);
      case ')' -> readSingleCharacter(Token.Kind.RIGHT_PAREN);
      case '$' -> readSingleCharacter(Token.Kind.ROOT);
      case '"' -> readQuotedString();
      case '`' -> readRawString(offset);
      default -> readWord(c, offset);
    };
  }

  private Token readRawString(int offset) {
    int end = source.indexOf('`', offset + 1);
    if (end < 0) {
      throw syntaxError("unterminated raw quoted string");
    }
    position = end + 1;
    return new Token(Token.Kind.STRING, source.substring(offset + 1, end), offset);
  }

  private Token readWord(char c, int offset) {
    if (c == '.') {
      position++;
      String field = readAlphanumeric();
      return field.isEmpty()
          ? new Token(Token.Kind.DOT, ".", offset)
          : new Token(Token.Kind.FIELD, "." + field, offset);
    }
    if (Character.isDigit(c) || c == '-' || c == '+') {
      position++;
      String digits = readAlphanumeric();
      return new Token(Token.Kind.NUMBER, c + digits, offset);
    }
    String letters = readAlphanumeric();
    if (letters.isEmpty()) {
      throw syntaxError("unexpected " + quote(Character.toString(c)) + " in command");
    }
    return new Token(Token.Kind.NAME, letters, offset);
  }

  private String readAlphanumeric() {
    int from = position;
    while (position < source.length()
        && (Character.isLetterOrDigit(source.charAt(position)) || source.charAt(position) == '_')) {
      position++;
    }
    return source.substring(from, position);
  }

  private Token readSingleCharacter(Token.Kind kind) {
    Token token = new Token(kind, source.substring(position, position + 1), position);
    position++;
    return token;
  }

  private Token readQuotedString() {
    int offset = position;
    StringBuilder text = new StringBuilder();
    for (position++; position < source.length(); position++) {
      char c = source.charAt(position);
      if (c == '"') {
        position++;
        return new Token(Token.Kind.STRING, text.toString(), offset);
      }
      if (c == '\n') {
        break;
      }
      if (c == '\\' && position + 1 < source.length()) {
        position++;
        text.append(unescaped(source.charAt(position)));
      } else {
        text.append(c);
      }
    }
    throw syntaxError("unterminated quoted string");
  }

  private static char unescaped(char c) {
    return switch (c) {
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      default -> c;
    };
  }

  static String quote(String text) {
    return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }

  TemplateException syntaxError(String message) {
    return syntaxError(name, source, Math.min(position, source.length()), message);
  }

  static TemplateException syntaxError(String name, String source, int offset, String message) {
    long line = 1 + source.substring(0, offset).chars().filter(c -> c == '\n').count();
    return new TemplateException("template: " + name + ":" + line + ": " + message);
  }
}
