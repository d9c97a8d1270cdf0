package io.skep.model.template;

import io.skep.model.template.Lexer.Action;
import io.skep.model.template.Lexer.Text;
import io.skep.model.template.TemplateNode.Command;
import io.skep.model.template.TemplateNode.Operand;
import io.skep.model.template.TemplateNode.Pipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A recursive descent parser for Go templates; builds a syntax tree from the lexer's output. */
final class Parser {
  private static final Set<String> STILL_UNKNOWN =
      Set.of("block", "break", "continue", "define", "template");

  private static final int DEEPEST = 100;

  private final String name;
  private final String source;
  private final Set<String> functions;
  private final List<Lexer.Part> parts;
  private int next;
  private List<Token> tokens = List.of();
  private int token;
  private int actionAt;
  private int depth;

  Parser(String name, String source, Set<String> functions) {
    this.name = name;
    this.source = source;
    this.functions = functions;
    this.parts = new Lexer(name, source).parts();
  }

  /** Returns the nodes of the template; throws {@link TemplateException} on a syntax error. */
  List<TemplateNode> parse() {
    List<TemplateNode> nodes = nodes();
    if (next < parts.size()) {
      throw mistake("unexpected {{" + keyword() + "}}");
    }
    return nodes;
  }

  private void deeper() {
    if (++depth > DEEPEST) {
      throw mistake("nested too deeply (expected: <= " + DEEPEST + ")");
    }
  }

  private List<TemplateNode> nodes() {
    List<TemplateNode> nodes = new ArrayList<>();
    for (; next < parts.size(); next++) {
      switch (parts.get(next)) {
        case Text text -> nodes.add(new TemplateNode.Plain(text.text()));
        case Action action -> {
          begin(action);
          switch (keyword()) {
            case "end", "else" -> {
              return nodes;
            }
            case "if" -> nodes.add(branch((p, a, b) -> new TemplateNode.If(p, a, b)));
            case "with" -> nodes.add(branch((p, a, b) -> new TemplateNode.With(p, a, b)));
            case "range" -> nodes.add(branch((p, a, b) -> new TemplateNode.Range(p, a, b)));
            default -> nodes.add(new TemplateNode.Show(whole()));
          }
        }
      }
    }
    return nodes;
  }

  private void begin(Action action) {
    tokens = action.tokens();
    token = 0;
    actionAt = action.at();
    if (STILL_UNKNOWN.contains(keyword())) {
      throw mistake("{{" + keyword() + "}} is not supported by Skep");
    }
  }

  private String keyword() {
    return tokens.isEmpty() || tokens.getFirst().kind() != Token.Kind.NAME
        ? ""
        : tokens.getFirst().text();
  }

  /** Creates a node that has branches. */
  private interface Branch {
    TemplateNode make(Pipeline pipeline, List<TemplateNode> then, List<TemplateNode> otherwise);
  }

  private TemplateNode branch(Branch kind) {
    deeper();
    token = 1;
    Pipeline pipeline = whole();
    next++;
    List<TemplateNode> then = nodes();
    List<TemplateNode> otherwise = List.of();
    if (next < parts.size() && keyword().equals("else")) {
      if (tokens.size() > 1 && tokens.get(1).text().equals("if")) {
        tokens = tokens.subList(1, tokens.size());
        otherwise = List.of(branch((p, a, b) -> new TemplateNode.If(p, a, b)));
        depth--;
        return kind.make(pipeline, then, otherwise);
      }
      next++;
      otherwise = nodes();
    }
    if (next >= parts.size()) {
      throw mistake("unexpected EOF");
    }
    depth--;
    return kind.make(pipeline, then, otherwise);
  }

  private Pipeline whole() {
    Pipeline pipeline = pipeline();
    if (token < tokens.size()) {
      throw mistake("unexpected " + Lexer.quote(tokens.get(token).text()) + " in command");
    }
    return pipeline;
  }

  private Pipeline pipeline() {
    List<Command> commands = new ArrayList<>();
    do {
      commands.add(command());
    } while (accept(Token.Kind.PIPE));
    return new Pipeline(List.copyOf(commands));
  }

  private boolean accept(Token.Kind kind) {
    if (token < tokens.size() && tokens.get(token).kind() == kind) {
      token++;
      return true;
    }
    return false;
  }

  private Command command() {
    List<Operand> words = new ArrayList<>();
    while (token < tokens.size()
        && tokens.get(token).kind() != Token.Kind.PIPE
        && tokens.get(token).kind() != Token.Kind.CLOSE) {
      words.add(operand());
    }
    if (words.isEmpty()) {
      throw mistake("missing value for command");
    }
    return new Command(List.copyOf(words));
  }

  private Operand operand() {
    Token first = tokens.get(token++);
    return switch (first.kind()) {
      case STRING -> new TemplateNode.Constant(first.text());
      case NUMBER -> new TemplateNode.Constant(number(first.text()));
      case DOT -> new TemplateNode.Field(List.of(), false, first.at());
      case FIELD -> field(first, false);
      case ROOT ->
          token < tokens.size() && tokens.get(token).kind() == Token.Kind.FIELD
              ? field(tokens.get(token++), true)
              : new TemplateNode.Field(List.of(), true, first.at());
      case NAME -> named(first);
      case OPEN -> {
        deeper();
        Pipeline inner = pipeline();
        depth--;
        if (!accept(Token.Kind.CLOSE)) {
          throw mistake("unclosed left paren");
        }
        yield new TemplateNode.Nested(inner);
      }
      case PIPE, CLOSE, END ->
          throw mistake("unexpected " + Lexer.quote(first.text()) + " in operand");
    };
  }

  /**
   * Parses a field such as {@code .Node.ID}. Like in Go, its position in error messages is that of
   * the second name.
   */
  private Operand field(Token first, boolean ofRoot) {
    List<String> names = new ArrayList<>(List.of(first.text().substring(1)));
    int at = first.at();
    int end = first.at() + first.text().length();
    while (token < tokens.size()
        && tokens.get(token).kind() == Token.Kind.FIELD
        && tokens.get(token).at() == end) {
      Token more = tokens.get(token++);
      at = names.size() == 1 ? more.at() : at;
      end = more.at() + more.text().length();
      names.add(more.text().substring(1));
    }
    return new TemplateNode.Field(List.copyOf(names), ofRoot, at);
  }

  private Operand named(Token name) {
    return switch (name.text()) {
      case "true" -> new TemplateNode.Constant(true);
      case "false" -> new TemplateNode.Constant(false);
      default -> {
        if (!functions.contains(name.text())) {
          throw mistake("function " + Lexer.quote(name.text()) + " not defined");
        }
        yield new TemplateNode.Function(name.text(), name.at());
      }
    };
  }

  private Object number(String text) {
    try {
      return Long.valueOf(text);
    } catch (NumberFormatException e) {
      throw mistake("bad number syntax: " + Lexer.quote(text));
    }
  }

  private TemplateException mistake(String words) {
    return Lexer.mistake(name, source, actionAt, words);
  }
}
