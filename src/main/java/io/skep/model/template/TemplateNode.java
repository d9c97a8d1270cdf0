package io.skep.model.template;

import java.util.List;

/** A node in the syntax tree of a Go template. As in Go, "dot" is the current value. */
sealed interface TemplateNode {
  record Literal(String text) implements TemplateNode {}

  /** Prints the result of a pipeline. */
  record Print(Pipeline pipeline) implements TemplateNode {}

  /** Selects one of two branches by the result of a pipeline. */
  record If(Pipeline condition, List<TemplateNode> then, List<TemplateNode> otherwise)
      implements TemplateNode {}

  /** Like {@link If}, but sets the dot to the result within the first branch. */
  record With(Pipeline value, List<TemplateNode> then, List<TemplateNode> otherwise)
      implements TemplateNode {}

  /** Expands a branch for each value of a map, in the order of its keys. */
  record Range(Pipeline collection, List<TemplateNode> body, List<TemplateNode> otherwise)
      implements TemplateNode {}

  /** A sequence of commands; the result of each is the last argument of the next. */
  record Pipeline(List<Command> commands) {}

  /** A function or a value, with its arguments. */
  record Command(List<Operand> operands) {}

  /** A function, a value or an argument in a command. */
  sealed interface Operand {}

  /** The dot (or {@code $}, if from the root), followed by zero or more field names. */
  record Field(List<String> names, boolean fromRoot, int offset) implements Operand {
    String text() {
      return (fromRoot ? "$" : "") + (names.isEmpty() ? "." : "." + String.join(".", names));
    }
  }

  record Constant(Object value) implements Operand {}

  record Function(String name, int offset) implements Operand {}

  record Nested(Pipeline pipeline) implements Operand {}
}
