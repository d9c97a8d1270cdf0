package io.skep.fuzz;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** {@code ./skep fuzz [TARGET] [SECONDS]}: lets Jazzer search for inputs that break a law. */
public final class Fuzz {
  private static final String SECONDS = "[1-9][0-9]{0,6}";

  private Fuzz() {}

  /** Exits with 1 after a finding, and with 2 if the arguments are wrong. */
  public static void main(String[] arguments) throws Exception {
    List<String> words = new ArrayList<>(List.of(arguments));
    List<String> targets = Targets.names();
    if (!words.isEmpty() && targets.contains(words.getFirst())) {
      targets = List.of(words.removeFirst());
    }
    String seconds =
        !words.isEmpty() && words.getFirst().matches(SECONDS) ? words.removeFirst() : "60";
    if (!words.isEmpty()) {
      System.err.printf(
          "skep fuzz: %s (expected: [TARGET] [SECONDS], with seconds from 1 and a target of: %s)%n",
          words.getFirst(), String.join(", ", Targets.names()));
      System.exit(2);
    }
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
    boolean passed = true;
    for (String target : targets) {
      passed &= fuzz(target, seconds);
    }
    System.exit(passed ? 0 : 1);
  }

  private static boolean fuzz(String target, String seconds) throws Exception {
    System.out.printf("%-14s", target);
    System.out.flush();
    JazzerRun run = new JazzerRun(target, Path.of("target/fuzz", target));
    JazzerRun.Result result = run.run("-max_total_time=" + seconds);
    if (result.passed()) {
      System.out.printf("no finding in %d inputs%n", result.inputs());
    } else {
      System.out.printf(
          "%s; see %s%n",
          result.finding().map(file -> "FINDING: " + file).orElse("Jazzer has failed"), run.log());
    }
    return result.passed();
  }
}
