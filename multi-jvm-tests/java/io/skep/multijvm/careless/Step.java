package io.skep.multijvm.careless;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The name of an {@link Action} and its arguments, such as {@code drain data move-data}. */
record Step(String action, List<String> arguments) {

  /** Reads steps that are separated by semicolons. */
  static List<Step> parse(String sequence) {
    return Stream.of(sequence.split(";"))
        .map(step -> List.of(step.strip().split("\\s+")))
        .map(words -> new Step(words.getFirst(), words.subList(1, words.size())))
        .toList();
  }

  /** Writes steps in the form that {@link #parse} reads. */
  static String format(List<Step> steps) {
    return steps.stream().map(Step::toString).collect(Collectors.joining("; "));
  }

  String argument(int index) {
    return arguments.get(index);
  }

  @Override
  public String toString() {
    return (action + " " + String.join(" ", arguments)).strip();
  }
}
