package io.skep.model.template;

/**
 * Limits the steps and characters that a template expansion may use. Nested {@code range} or {@code
 * with} lets a template of a few hundred characters take exponential time or memory, and managers
 * expand templates whenever they replay the log. Steps are counted instead of time, so that every
 * node gets the same result.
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

  /** The budget for all fields of a spec together; more text than Linux allows as environment. */
  static Allowance ofSpec() {
    return new Allowance(20_000, 4 << 20);
  }

  /** The budget for a secret or config, which is larger because it may include several others. */
  static Allowance ofPayload() {
    return new Allowance(500_000, 16 << 20);
  }

  /** Allows one more step per character of a template, so that only loops can exceed the limit. */
  void include(String source) {
    mostSteps += source.length();
  }

  void step() {
    if (++steps > mostSteps) {
      throw new TemplateException(
          "template: expansion: too many steps (expected: <= " + mostSteps + ")");
    }
  }

  /** Charges for a text that is written or compared, and throws if the limit is exceeded. */
  void count(String text) {
    characters += text.length();
    if (characters > mostCharacters) {
      throw new TemplateException(
          "template: expansion: too much text (expected: <= " + mostCharacters + " characters)");
    }
  }

  void append(StringBuilder to, String text) {
    count(text);
    to.append(text);
  }
}
