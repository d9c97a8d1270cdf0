package io.skep.model.template;

/**
 * Limits the steps and characters that a template expansion may use. Nested {@code range} or {@code
 * with} lets a template of a few hundred characters take exponential time or memory, and managers
 * expand templates whenever they replay the log. Steps are counted instead of time, so that every
 * node gets the same result.
 */
final class ExpansionBudget {
  private final long maxCharacters;
  private long maxSteps;
  private long steps;
  private long characters;

  private ExpansionBudget(long maxSteps, long maxCharacters) {
    this.maxSteps = maxSteps;
    this.maxCharacters = maxCharacters;
  }

  /** The budget for all fields of a spec together; more text than a Linux environment can hold. */
  static ExpansionBudget forSpec() {
    return new ExpansionBudget(20_000, 4 << 20);
  }

  /** The budget for a secret or config, which is larger because it may include several others. */
  static ExpansionBudget forSecretOrConfig() {
    return new ExpansionBudget(500_000, 16 << 20);
  }

  /** Allows one more step per character of a template, so that only loops can exceed the limit. */
  void allowStepsFor(String source) {
    maxSteps += source.length();
  }

  void chargeStep() {
    if (++steps > maxSteps) {
      throw new TemplateException(
          "template: expansion: too many steps (expected: <= " + maxSteps + ")");
    }
  }

  void chargeText(String text) {
    characters += text.length();
    if (characters > maxCharacters) {
      throw new TemplateException(
          "template: expansion: too much text (expected: <= " + maxCharacters + " characters)");
    }
  }

  void append(StringBuilder out, String text) {
    chargeText(text);
    out.append(text);
  }
}
