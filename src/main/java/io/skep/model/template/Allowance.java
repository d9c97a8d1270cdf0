package io.skep.model.template;

/**
 * Limits the work of expanding. Nested {@code range} or {@code with} lets a template of a few
 * hundred characters take exponential time or memory, and managers expand templates whenever they
 * replay the log. Steps are counted instead of time, so every node comes to the same result.
 */
final class Allowance {
  private final long mostCharacters;
  private long mostSteps;
  private long steps;
  private long characters;

  private Allowance(long mostSteps, long mostCharacters) {
    this.mostSteps = mostSteps;
    this.mostCharacters = mostCharacters;
  }

  /** For the fields of one spec together; Linux starts no program with that much environment. */
  static Allowance ofSpec() {
    return new Allowance(20_000, 4 << 20);
  }

  /** For a secret or config, which may include several others. */
  static Allowance ofPayload() {
    return new Allowance(500_000, 16 << 20);
  }

  /** Adds a step for each character of a template, so only one with loops can run out of them. */
  void include(String source) {
    mostSteps += source.length();
  }

  void step() {
    if (++steps > mostSteps) {
      throw new TemplateException(
          "template: expansion: too many steps (expected: <= " + mostSteps + ")");
    }
  }

  /** Counts a text that is written or compared. */
  void count(String text) {
    characters += text.length();
    if (characters > mostCharacters) {
      throw new TemplateException(
          "template: expansion: too much text (expected: <= " + mostCharacters + " characters)");
    }
  }

  /** Appends a text if that is still allowed. */
  void append(StringBuilder to, String text) {
    count(text);
    to.append(text);
  }
}
