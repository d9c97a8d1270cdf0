package io.skep.model.template;

import java.util.IllegalFormatException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The built-in functions of Go templates that apply to strings, numbers and maps. */
final class Builtins {
  static final Set<String> NAMES =
      Set.of(
          "and", "eq", "ge", "gt", "index", "le", "len", "lt", "ne", "not", "or", "print", "printf",
          "println");

  /** The longest {@code printf} prefix before the verb: a percent sign, a minus and two digits. */
  private static final int MAX_FLAGS_LENGTH = 4;

  interface Call {
    Object call(List<Object> arguments);
  }

  private Builtins() {}

  static Object call(String name, List<Object> arguments, ExpansionBudget budget) {
    return switch (name) {
      case "index" -> index(chargeFor(arguments, budget));
      case "len" -> length(singleArgument(name, arguments));
      case "not" -> !Template.isTrue(singleArgument(name, arguments));
      case "and" -> firstWithTruth(arguments, false);
      case "or" -> firstWithTruth(arguments, true);
      case "print" -> concatenate(arguments, "", budget);
      case "println" -> concatenate(arguments, " ", budget) + "\n";
      case "printf" -> printf(arguments, budget);
      case "eq" -> equalsAny(chargeFor(arguments, budget));
      case "ne" -> compare(chargeFor(arguments, budget)) != 0;
      case "lt" -> compare(chargeFor(arguments, budget)) < 0;
      case "le" -> compare(chargeFor(arguments, budget)) <= 0;
      case "gt" -> compare(chargeFor(arguments, budget)) > 0;
      default -> compare(chargeFor(arguments, budget)) >= 0; // "ge"
    };
  }

  /** Charges string arguments to the size limit, as comparing costs as much as writing. */
  private static List<Object> chargeFor(List<Object> arguments, ExpansionBudget budget) {
    for (Object argument : arguments) {
      if (argument instanceof String text) {
        budget.chargeText(text);
      }
    }
    return arguments;
  }

  private static String concatenate(List<Object> values, String separator, ExpansionBudget budget) {
    StringBuilder out = new StringBuilder();
    for (int at = 0; at < values.size(); at++) {
      budget.append(out, at == 0 ? "" : separator);
      budget.append(out, text(values.get(at)));
    }
    return out.toString();
  }

  private static Object singleArgument(String name, List<Object> arguments) {
    if (arguments.size() != 1) {
      throw new TemplateException(
          "wrong number of args for %s: want 1 got %d".formatted(name, arguments.size()));
    }
    return arguments.getFirst();
  }

  /** Implements {@code join separator text...}. */
  static Object join(List<Object> arguments, ExpansionBudget budget) {
    if (arguments.isEmpty()) {
      throw new TemplateException("wrong number of args for join: want at least 1 got 0");
    }
    String separator = text(arguments.getFirst());
    budget.chargeText(separator);
    return concatenate(arguments.subList(1, arguments.size()), separator, budget);
  }

  private static Object index(List<Object> arguments) {
    if (arguments.isEmpty()) {
      throw new TemplateException("wrong number of args for index: want at least 1 got 0");
    }
    Object value = arguments.getFirst();
    for (Object key : arguments.subList(1, arguments.size())) {
      if (!(value instanceof Map<?, ?> map)) {
        throw new TemplateException("can't index item of type " + goType(value));
      }
      if (!(key instanceof String)) {
        throw new TemplateException("value has type " + goType(key) + "; should be string");
      }
      value = Objects.requireNonNullElse((Object) map.get(key), "");
    }
    return value;
  }

  private static Object length(Object value) {
    return switch (value) {
      case String text -> (long) text.length();
      case Map<?, ?> map -> (long) map.size();
      default -> throw new TemplateException("len of type " + goType(value));
    };
  }

  private static Object firstWithTruth(List<Object> arguments, boolean truth) {
    if (arguments.isEmpty()) {
      throw new TemplateException("wrong number of args: want at least 1 got 0");
    }
    return arguments.stream()
        .filter(value -> Template.isTrue(value) == truth)
        .findFirst()
        .orElse(arguments.getLast());
  }

  private static boolean equalsAny(List<Object> arguments) {
    if (arguments.size() < 2) {
      throw new TemplateException("missing argument for comparison");
    }
    return arguments.stream().skip(1).anyMatch(arguments.getFirst()::equals);
  }

  private static int compare(List<Object> arguments) {
    if (arguments.size() != 2) {
      throw new TemplateException("wrong number of args: want 2 got " + arguments.size());
    }
    Object a = arguments.getFirst();
    Object b = arguments.getLast();
    if (a instanceof Long x && b instanceof Long y) {
      return x.compareTo(y);
    }
    if (a instanceof String x && b instanceof String y) {
      return x.compareTo(y);
    }
    if (!a.getClass().equals(b.getClass())) {
      throw new TemplateException("incompatible types for comparison");
    }
    return a.equals(b) ? 0 : 1;
  }

  /** Implements the verbs s, v, d, q and %. The only flags are a width and a minus. */
  private static Object printf(List<Object> arguments, ExpansionBudget budget) {
    if (arguments.isEmpty()) {
      throw new TemplateException("wrong number of args for printf: want at least 1 got 0");
    }
    String format = text(arguments.getFirst());
    budget.chargeText(format);
    StringBuilder out = new StringBuilder();
    int nextArgument = 1;
    for (int i = 0; i < format.length(); i++) {
      char c = format.charAt(i);
      if (c != '%' || i + 1 == format.length()) {
        out.append(c);
        continue;
      }
      int from = i++;
      while (i < format.length() - 1
          && (Character.isDigit(format.charAt(i)) || format.charAt(i) == '-')) {
        i++;
      }
      char verb = format.charAt(i);
      if (verb == '%') {
        out.append('%');
      } else if (nextArgument >= arguments.size()) {
        budget.append(out, "%!" + verb + "(MISSING)");
      } else {
        budget.append(
            out, formatValue(format.substring(from, i), verb, arguments.get(nextArgument++)));
      }
    }
    return out.toString();
  }

  private static String formatValue(String flags, char verb, Object value) {
    if (flags.length() > MAX_FLAGS_LENGTH) {
      throw new TemplateException("a width beyond 99 in " + flags + verb);
    }
    try {
      if (verb == 'd' && value instanceof Long number) {
        return String.format(Locale.ROOT, flags + "d", number);
      }
      return verb == 'q' ? Lexer.quote(text(value)) : String.format(flags + "s", text(value));
    } catch (IllegalFormatException e) {
      throw new TemplateException("bad format " + flags + verb);
    }
  }

  private static String goType(Object value) {
    return switch (value) {
      case Long number -> "int";
      case Boolean bool -> "bool";
      case Struct struct -> struct.goType();
      case Map<?, ?> map -> "map[string]string";
      default -> "string";
    };
  }

  /** Returns the text that Go prints for a value. */
  static String text(Object value) {
    return switch (value) {
      case Map<?, ?> map ->
          new TreeMap<Object, Object>(map)
              .entrySet().stream()
                  .map(each -> each.getKey() + ":" + text(each.getValue()))
                  .collect(Collectors.joining(" ", "map[", "]"));
      case Struct struct ->
          struct.fields().values().stream()
              .map(Builtins::text)
              .collect(Collectors.joining(" ", "{", "}"));
      default -> value.toString();
    };
  }
}
