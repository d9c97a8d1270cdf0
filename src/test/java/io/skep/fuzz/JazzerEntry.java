package io.skep.fuzz;

/** What Jazzer calls, in a JVM that {@link Fuzz} has started for one target. */
public final class JazzerEntry {
  /** The system property with the name of the target. */
  static final String TARGET = "skep.fuzz.target";

  private static final FuzzTarget CHOSEN = Targets.named(System.getProperty(TARGET));

  private JazzerEntry() {}

  /** Has the classes loaded and rewritten before the time of the run begins. */
  public static void fuzzerInitialize() throws Exception {
    for (byte[] seed : CHOSEN.seeds()) {
      fuzzerTestOneInput(seed);
    }
  }

  /** Checks one input. */
  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    var _ = Laws.check(CHOSEN, input);
  }
}
