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
  private static final Set<String> UNSUPPORTED_KEYWORDS =
      Set.of("block", "break", "continue", "define", "template");

  private static final int MAX_DEPTH = 100;

  private final String name;
  private final String source;
  private final Set<String> functions;
  private final List<Lexer.Part> parts; // literal text and {{actions}}, in order
  private int partIndex;
  private List<Token> tokens = List.of(); // of the current action
  private int tokenIndex;
  private int actionOffset;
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
    if (partIndex < parts.size()) {
      throw syntaxError("unexpected {{" + keyword() + "}}");
    }
    return nodes;
  }

  private void enterNesting() {
    if (++depth > MAX_DEPTH) {
      throw syntaxError("nested too deeply (expected: <= " + MAX_DEPTH + ")");
    }
  }

  private List<TemplateNode> nodes() {
    List<TemplateNode> nodes = new ArrayList<>();
    for (; partIndex < parts.size(); partIndex++) {
      switch (parts.get(partIndex)) {
        case Text text -> nodes.add(new TemplateNode.Literal(text.text()));
        case Action action -> {
          beginAction(action);
          switch (keyword()) {
            case "end", "else" -> {
              return nodes;
            }
            case "if" -> nodes.add(branch((p, a, b) -> new TemplateNode.If(p, a, b)));
            case "with" -> nodes.add(branch((p, a, b) -> new TemplateNode.With(p, a, b)));
            case "range" -> nodes.add(branch((p, a, b) -> new TemplateNode.Range(p, a, b)));
            default -> nodes.add(new TemplateNode.Print(pipelineToEnd()));
          }
        }
      }
    }
    return nodes;
  }

  private void beginAction(Action action) {
    tokens = action.tokens();
    tokenIndex = 0;
    actionOffset = action.offset();
    if (UNSUPPORTED_KEYWORDS.contains(keyword())) {
      throw syntaxError("{{" + keyword() + "}} is not supported by Skep");
    }
  }

  private String keyword() {
    return tokens.isEmpty() || tokens.getFirst().kind() != Token.Kind.NAME
        ? ""
        : tokens.getFirst().text();
  }

  private interface BranchFactory {
    TemplateNode create(Pipeline pipeline, List<TemplateNode> then, List<TemplateNode> otherwise);
  }

  private TemplateNode branch(BranchFactory factory) {
    enterNesting();
    tokenIndex = 1;
    Pipeline pipeline = pipelineToEnd();
    partIndex++;
    List<TemplateNode> then = nodes();
    List<TemplateNode> otherwise = List.of();
    if (partIndex < parts.size() && keyword().equals("else")) {
      if (tokens.size() > 1 && tokens.get(1).text().equals("if")) {
        tokens = tokens.subList(1, tokens.size());
        otherwise = List.of(branch((p, a, b) -> new TemplateNode.If(p, a, b)));
        depth--;
        return factory.create(pipeline, then, otherwise);
      }
      partIndex++;
      otherwise = nodes();
    }
    if (partIndex >= parts.size()) {
      throw syntaxError("unexpected EOF");
    }
    depth--;
    return factory.create(pipeline, then, otherwise);
  }

  private Pipeline pipelineToEnd() {
    Pipeline pipeline = pipeline();
    if (tokenIndex < tokens.size()) {
      throw syntaxError("unexpected " + Lexer.quote(tokens.get(tokenIndex).text()) + " in command");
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
    if (tokenIndex < tokens.size() && tokens.get(tokenIndex).kind() == kind) {
      tokenIndex++;
      return true;
    }
    return false;
  }

  private Command command() {
    List<Operand> operands = new ArrayList<>();
    while (tokenIndex < tokens.size()
        && tokens.get(tokenIndex).kind() != Token.Kind.PIPE
        && tokens.get(tokenIndex).kind() != Token.Kind.RIGHT_PAREN) {
      operands.add(operand());
    }
    if (operands.isEmpty()) {
      throw syntaxError("missing value for command");
    }
    return new Command(List.copyOf(operands));
  }

  private Operand operand() {
    Token first = tokens.get(tokenIndex++);
    return switch (first.kind()) {
      case STRING -> new TemplateNode.Constant(first.text());
      case NUMBER -> new TemplateNode.Constant(number(first.text()));
      case DOT -> new TemplateNode.Field(List.of(), false, first.offset());
      case FIELD -> field(first, false);
      case ROOT ->
          tokenIndex < tokens.size() && tokens.get(tokenIndex).kind() == Token.Kind.FIELD
              ? field(tokens.get(tokenIndex++), true)
              : new TemplateNode.Field(List.of(), true, first.offset());
      case NAME -> functionOrBoolean(first);
      case LEFT_PAREN -> {
        enterNesting();
        Pipeline inner = pipeline();
        depth--;
        if (!accept(Token.Kind.RIGHT_PAREN)) {
          throw syntaxError("unclosed left paren");
        }
        yield new TemplateNode.Nested(inner);
      }
      case PIPE, RIGHT_PAREN ->
          throw syntaxError("unexpected " + Lexer.quote(first.text()) + " in operand");
    };
  }

  /** Parses a field such as {@code .Node.ID}. As in Go, errors point at its second name. */
  private Operand field(Token first, boolean fromRoot) {
    List<String> names = new ArrayList<>(List.of(first.text().substring(1)));
    int offset = first.offset();
    int end = first.offset() + first.text().length();
    while (tokenIndex < tokens.size()
        && tokens.get(tokenIndex).kind() == Token.Kind.FIELD
        && tokens.get(tokenIndex).offset() == end) {
      Token more = tokens.get(tokenIndex++);
      offset = names.size() == 1 ? more.offset() : offset;
      end = more.offset() + more.text().length();
      names.add(more.text().substring(1));
    }
    return new TemplateNode.Field(List.copyOf(names), fromRoot, offset);
  }

  private Operand functionOrBoolean(Token name) {
    return switch (name.text()) {
      case "true" -> new TemplateNode.Constant(true);
      case "false" -> new TemplateNode.Constant(false);
      default -> {
        if (!functions.contains(name.text())) {
          throw syntaxError("function " + Lexer.quote(name.text()) + " not defined");
        }
        yield new TemplateNode.Function(name.text(), name.offset());
      }
    };
  }

  private Object number(String text) {
    try {
      return Long.valueOf(text);
    } catch (NumberFormatException e) {
      throw syntaxError("bad number syntax: " + Lexer.quote(text));
    }
  }

  private TemplateException syntaxError(String message) {
    return Lexer.syntaxError(name, source, actionOffset, message);
  }
}
