package io.skep.tiers;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** The tiers of the tests. The JUnit tags of a test put it in exactly one. */
enum Tier {
  FAST,
  INTEGRATION,
  EXHAUSTIVE;

  private static final List<String> HEAVY = List.of("engine", "cassandra", "integration");

  static Tier of(Collection<String> tags) {
    if (tags.contains("exhaustive")) {
      return EXHAUSTIVE;
    }
    return Collections.disjoint(tags, HEAVY) ? FAST : INTEGRATION;
  }

  /** Returns the JUnit tag expression that selects this tier. */
  String tags() {
    String heavy = String.join("|", HEAVY);
    return switch (this) {
      case FAST -> "!(" + heavy + "|exhaustive)";
      case INTEGRATION -> "(" + heavy + ")&!exhaustive";
      case EXHAUSTIVE -> "exhaustive";
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
