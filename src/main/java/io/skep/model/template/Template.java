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
 * current value, which fields are looked up in. A budget limits an expansion's steps and size.
 */
public final class Template {
  private static final String NAME = "expansion";

  private final String source;
  private final List<TemplateNode> nodes;
  private final Map<String, Builtins.Call> functions;
  private final ExpansionBudget budget;
  private final StringBuilder out = new StringBuilder();
  private Object root = ""; // the value of $: dot at the start

  private Template(String source, Map<String, Builtins.Call> functions, ExpansionBudget budget) {
    this.budget = budget;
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

  /** Expands a secret or config; throws {@link TemplateException} if invalid or over its budget. */
  public static String expand(String source, Struct dot, Map<String, Function> functions) {
    return expand(source, dot, functions, ExpansionBudget.forSecretOrConfig());
  }

  /** Expands one field of a spec, with a smaller budget; throws {@link TemplateException}. */
  public static String expand(String source, Struct dot) {
    return expand(source, dot, Map.of(), ExpansionBudget.forSpec());
  }

  static String expand(
      String source, Struct dot, Map<String, Function> functions, ExpansionBudget budget) {
    if (!source.contains("{{")) {
      return source;
    }
    Map<String, Builtins.Call> calls = new TreeMap<>();
    budget.allowStepsFor(source);
    calls.put("join", arguments -> Builtins.join(arguments, budget));
    functions.forEach(
        (name, function) -> calls.put(name, arguments -> call(function, arguments, budget)));
    Template template = new Template(source, calls, budget);
    template.root = dot;
    template.run(template.nodes, dot);
    return template.out.toString();
  }

  private static String call(Function function, List<Object> arguments, ExpansionBudget budget) {
    List<String> texts = new ArrayList<>();
    for (Object argument : arguments) {
      texts.add(Builtins.text(argument));
      budget.chargeText(texts.getLast());
    }
    String result = function.call(texts);
    budget.chargeText(result);
    return result;
  }

  /** Returns the syntax error in the template of a secret or config; empty if there is none. */
  public static Optional<String> findSyntaxError(String source) {
    Set<String> names = new HashSet<>(Builtins.NAMES);
    names.addAll(List.of("join", "env", "secret", "config"));
    try {
      new Parser(NAME, source, names).parse();
      return Optional.empty();
    } catch (TemplateException e) {
      return Optional.of(e.message());
    }
  }

  private void run(List<TemplateNode> body, Object dot) {
    for (TemplateNode templateNode : body) {
      budget.chargeStep();
      switch (templateNode) {
        case TemplateNode.Literal literal -> budget.append(out, literal.text());
        case TemplateNode.Print print ->
            budget.append(out, Builtins.text(evaluate(print.pipeline(), dot)));
        case TemplateNode.If branch ->
            run(
                isTrue(evaluate(branch.condition(), dot)) ? branch.then() : branch.otherwise(),
                dot);
        case TemplateNode.With with -> {
          Object value = evaluate(with.value(), dot);
          run(isTrue(value) ? with.then() : with.otherwise(), isTrue(value) ? value : dot);
        }
        case TemplateNode.Range range -> runRange(range, dot);
      }
    }
  }

  private void runRange(TemplateNode.Range range, Object dot) {
    Object collection = evaluate(range.collection(), dot);
    if (!(collection instanceof Map<?, ?> map)) {
      throw new TemplateException(
          "template: " + NAME + ": range can't iterate over " + Builtins.text(collection));
    }
    if (map.isEmpty()) {
      run(range.otherwise(), dot);
    }
    for (Object value : new TreeMap<Object, Object>(map).values()) {
      budget.chargeStep();
      run(range.body(), value);
    }
  }

  static boolean isTrue(Object value) {
    return switch (value) {
      case Boolean bool -> bool;
      case String text -> !text.isEmpty();
      case Long number -> number != 0;
      case Map<?, ?> map -> !map.isEmpty();
      default -> true;
    };
  }

  private Object evaluate(Pipeline pipeline, Object dot) {
    Object previousResult = null;
    for (Command command : pipeline.commands()) {
      List<Object> values = new ArrayList<>();
      List<Operand> operands = command.operands();
      budget.chargeStep();
      for (Operand operand : operands.subList(1, operands.size())) {
        budget.chargeStep();
        values.add(evaluateOperand(operand, dot));
      }
      if (previousResult != null) {
        values.add(previousResult);
      }
      previousResult = evaluateCommand(operands.getFirst(), values, dot);
    }
    return previousResult == null ? "" : previousResult;
  }

  private Object evaluateCommand(Operand first, List<Object> arguments, Object dot) {
    if (first instanceof TemplateNode.Function function) {
      return call(function, arguments);
    }
    if (!arguments.isEmpty()) {
      throw new TemplateException(
          "template: " + NAME + ": can't give argument to non-function " + describe(first));
    }
    return evaluateOperand(first, dot);
  }

  private static String describe(Operand operand) {
    return switch (operand) {
      case TemplateNode.Field field -> field.text();
      case TemplateNode.Constant constant -> Builtins.text(constant.value());
      case TemplateNode.Function function -> function.name();
      case TemplateNode.Nested nested -> "(...)";
    };
  }

  private Object evaluateOperand(Operand operand, Object dot) {
    return switch (operand) {
      case TemplateNode.Constant constant -> constant.value();
      case TemplateNode.Nested nested -> evaluate(nested.pipeline(), dot);
      case TemplateNode.Function function -> call(function, List.of());
      case TemplateNode.Field field -> evaluateField(field, field.fromRoot() ? root : dot);
    };
  }

  private Object call(TemplateNode.Function function, List<Object> arguments) {
    try {
      Builtins.Call custom = functions.get(function.name());
      return custom == null
          ? Builtins.call(function.name(), arguments, budget)
          : custom.call(arguments);
    } catch (TemplateException e) {
      throw executionError(
          function.offset(),
          function.name(),
          "error calling " + function.name() + ": " + e.message());
    }
  }

  private Object evaluateField(TemplateNode.Field field, Object from) {
    Object value = from;
    for (String name : field.names()) {
      budget.chargeText(name);
      switch (value) {
        case Struct struct -> {
          Object next = struct.fields().get(name);
          if (next == null) {
            throw executionError(
                field.offset(),
                field.text(),
                "can't evaluate field " + name + " in type " + struct.goType());
          }
          value = next;
        }
        case Map<?, ?> map -> {
          Object next = map.get(name);
          if (next == null) {
            throw executionError(
                field.offset(), field.text(), "map has no entry for key " + Lexer.quote(name));
          }
          value = next;
        }
        default ->
            throw executionError(
                field.offset(), field.text(), "can't evaluate field " + name + " in type string");
      }
    }
    return value;
  }

  private TemplateException executionError(int offset, String expression, String reason) {
    int newline = source.lastIndexOf('\n', offset - 1);
    long line = 1 + source.substring(0, offset).chars().filter(c -> c == '\n').count();
    return new TemplateException(
        "template: %s:%d:%d: executing \"%s\" at <%s>: %s"
            .formatted(NAME, line, offset - newline - 1, NAME, expression, reason));
  }
}
