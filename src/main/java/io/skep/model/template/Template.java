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
 * Evaluates a subset of Go's template language: values, fields, pipelines, function calls, {@code
 * if}, {@code with} and {@code range}. An unknown field or key is an error. As in Go, "dot" is the
 * current value, which fields are looked up in.
 */
public final class Template {
  private static final String NAME = "expansion";

  private final String source;
  private final List<TemplateNode> nodes;
  private final Map<String, Builtins.Call> functions;
  private final Allowance allowance;
  private final StringBuilder out = new StringBuilder();
  private Object root = "";

  private Template(String source, Map<String, Builtins.Call> functions, Allowance allowance) {
    this.allowance = allowance;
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
   * Expands the template of a secret or config.
   *
   * @throws TemplateException if its syntax is wrong, if it refers to something unknown, or if it
   *     exceeds its {@link Allowance}
   */
  public static String expand(String source, Struct dot, Map<String, Function> functions) {
    return expand(source, dot, functions, Allowance.ofPayload());
  }

  /** Expands one field of a spec, with a smaller budget; throws {@link TemplateException}. */
  public static String expand(String source, Struct dot) {
    return expand(source, dot, Map.of(), Allowance.ofSpec());
  }

  static String expand(
      String source, Struct dot, Map<String, Function> functions, Allowance allowance) {
    if (!source.contains("{{")) {
      return source;
    }
    Map<String, Builtins.Call> calls = new TreeMap<>();
    allowance.include(source);
    calls.put("join", arguments -> Builtins.join(arguments, allowance));
    functions.forEach(
        (name, function) -> calls.put(name, arguments -> call(function, arguments, allowance)));
    Template template = new Template(source, calls, allowance);
    template.root = dot;
    template.run(template.nodes, dot);
    return template.out.toString();
  }

  private static String call(Function function, List<Object> arguments, Allowance allowance) {
    List<String> texts = new ArrayList<>();
    for (Object argument : arguments) {
      texts.add(Builtins.text(argument));
      allowance.count(texts.getLast());
    }
    String result = function.call(texts);
    allowance.count(result);
    return result;
  }

  /** Returns the syntax error in the template of a secret or config; empty if there is none. */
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
      allowance.step();
      switch (templateNode) {
        case TemplateNode.Plain plain -> allowance.append(out, plain.text());
        case TemplateNode.Show show ->
            allowance.append(out, Builtins.text(value(show.pipeline(), dot)));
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
    for (Object value : new TreeMap<Object, Object>(map).values()) {
      allowance.step();
      run(range.each(), value);
    }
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
      allowance.step();
      for (Operand word : words.subList(1, words.size())) {
        allowance.step();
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
      return own == null
          ? Builtins.call(function.name(), arguments, allowance)
          : own.call(arguments);
    } catch (TemplateException e) {
      throw failed(
          function.at(), function.name(), "error calling " + function.name() + ": " + e.words());
    }
  }

  private Object field(TemplateNode.Field field, Object from) {
    Object value = from;
    for (String name : field.names()) {
      allowance.count(name);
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
