package io.skep.model.template;

import io.skep.model.template.TemplateNode.Command;
import io.skep.model.template.TemplateNode.Operand;
import io.skep.model.template.TemplateNode.Pipeline;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A subset of Go's template language: values, fields, pipelines, function calls, {@code if}, {@code
 * with}, {@code range}. An unknown field or key is an error.
 */
public final class Template {
  private static final String NAME = "expansion";

  private final String source;
  private final List<TemplateNode> nodes;
  private final Map<String, Builtins.Call> functions;
  private final StringBuilder out = new StringBuilder();
  private Object root = "";

  private Template(String source, Map<String, Builtins.Call> functions) {
    this.source = source;
    this.functions = functions;
    Set<String> names = new HashSet<>(functions.keySet());
    names.addAll(Builtins.NAMES);
    this.nodes = new Parser(NAME, source, names).parse();
  }

  /** A function that templates can call besides the built-in ones. */
  public interface Function {
    /** Returns the text for these arguments; throws {@link TemplateException}. */
    String call(List<String> arguments);
  }

  /**
   * Expands a template.
   *
   * @throws TemplateException if its syntax is wrong, or if it refers to something unknown
   */
  public static String expand(String source, Struct dot, Map<String, Function> functions) {
    if (!source.contains("{{")) {
      return source;
    }
    Map<String, Builtins.Call> calls = new TreeMap<>();
    calls.put("join", Builtins::join);
    functions.forEach(
        (name, function) ->
            calls.put(
                name, arguments -> function.call(arguments.stream().map(Builtins::text).toList())));
    Template template = new Template(source, calls);
    template.root = dot;
    template.run(template.nodes, dot);
    return template.out.toString();
  }

  /** Returns why the template of a secret or config cannot be parsed; empty if it can. */
  public static Optional<String> payloadFault(String source) {
    Set<String> names = new HashSet<>(Builtins.NAMES);
    names.addAll(List.of("join", "env", "secret", "config"));
    try {
      new Parser(NAME, source, names).parse();
      return Optional.empty();
    } catch (TemplateException e) {
      return Optional.of(e.words());
    }
  }

  private void run(List<TemplateNode> some, Object dot) {
    for (TemplateNode templateNode : some) {
      switch (templateNode) {
        case TemplateNode.Plain plain -> out.append(plain.text());
        case TemplateNode.Show show -> out.append(Builtins.text(value(show.pipeline(), dot)));
        case TemplateNode.If branch ->
            run(isTrue(value(branch.condition(), dot)) ? branch.then() : branch.otherwise(), dot);
        case TemplateNode.With with -> {
          Object value = value(with.value(), dot);
          run(isTrue(value) ? with.then() : with.otherwise(), isTrue(value) ? value : dot);
        }
        case TemplateNode.Range range -> range(range, dot);
      }
    }
  }

  private void range(TemplateNode.Range range, Object dot) {
    Object over = value(range.over(), dot);
    if (!(over instanceof Map<?, ?> map)) {
      throw new TemplateException(
          "template: " + NAME + ": range can't iterate over " + Builtins.text(over));
    }
    if (map.isEmpty()) {
      run(range.otherwise(), dot);
    }
    new TreeMap<Object, Object>(map).values().forEach(value -> run(range.each(), value));
  }

  private static boolean isTrue(Object value) {
    return switch (value) {
      case Boolean is -> is;
      case String text -> !text.isEmpty();
      case Long number -> number != 0;
      case Map<?, ?> map -> !map.isEmpty();
      default -> true;
    };
  }

  private Object value(Pipeline pipeline, Object dot) {
    Object last = null;
    for (Command command : pipeline.commands()) {
      List<Object> values = new ArrayList<>();
      List<Operand> words = command.words();
      for (Operand word : words.subList(1, words.size())) {
        values.add(operand(word, dot));
      }
      if (last != null) {
        values.add(last);
      }
      last = command(words.getFirst(), values, dot);
    }
    return last == null ? "" : last;
  }

  private Object command(Operand first, List<Object> arguments, Object dot) {
    if (first instanceof TemplateNode.Function function) {
      return call(function, arguments);
    }
    if (!arguments.isEmpty()) {
      throw new TemplateException(
          "template: " + NAME + ": can't give argument to non-function " + describe(first));
    }
    return operand(first, dot);
  }

  private static String describe(Operand operand) {
    return switch (operand) {
      case TemplateNode.Field field -> field.text();
      case TemplateNode.Constant constant -> Builtins.text(constant.value());
      case TemplateNode.Function function -> function.name();
      case TemplateNode.Nested nested -> "(...)";
    };
  }

  private Object operand(Operand operand, Object dot) {
    return switch (operand) {
      case TemplateNode.Constant constant -> constant.value();
      case TemplateNode.Nested nested -> value(nested.pipeline(), dot);
      case TemplateNode.Function function -> call(function, List.of());
      case TemplateNode.Field field -> field(field, field.ofRoot() ? root : dot);
    };
  }

  private Object call(TemplateNode.Function function, List<Object> arguments) {
    try {
      Builtins.Call own = functions.get(function.name());
      return own == null ? Builtins.call(function.name(), arguments) : own.call(arguments);
    } catch (TemplateException e) {
      throw failed(
          function.at(), function.name(), "error calling " + function.name() + ": " + e.words());
    }
  }

  private Object field(TemplateNode.Field field, Object from) {
    Object value = from;
    for (String name : field.names()) {
      switch (value) {
        case Struct struct -> {
          Object next = struct.fields().get(name);
          if (next == null) {
            throw failed(
                field.at(),
                field.text(),
                "can't evaluate field " + name + " in type " + struct.goType());
          }
          value = next;
        }
        case Map<?, ?> map -> {
          Object next = map.get(name);
          if (next == null) {
            throw failed(field.at(), field.text(), "map has no entry for key " + Lexer.quote(name));
          }
          value = next;
        }
        default ->
            throw failed(
                field.at(), field.text(), "can't evaluate field " + name + " in type string");
      }
    }
    return value;
  }

  private TemplateException failed(int at, String what, String why) {
    int newline = source.lastIndexOf('\n', at - 1);
    long line = 1 + source.substring(0, at).chars().filter(c -> c == '\n').count();
    return new TemplateException(
        "template: %s:%d:%d: executing \"%s\" at <%s>: %s"
            .formatted(NAME, line, at - newline - 1, NAME, what, why));
  }
}
