package io.skep.tiers;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file {@code .ci/ledger}, which has the commit at which each exhaustive job last passed.
 *
 * @param passed the commit, by the name of a unit
 * @param history the commits of the checkout, newest first
 * @param current those of the ledger's commits that have the same product as the working tree
 */
record Ledger(Map<String, String> passed, List<String> history, Set<String> current) {

  /** All files but tests and documentation, as pathspecs of Git. */
  private static final List<String> PRODUCT =
      List.of(".", ":!docs", ":!*.md", ":!.ci", ":!src/test", ":!src/jmh", ":!multi-jvm-tests");

  /**
   * Prints the oldest entries, and exits with 1 unless all jobs have passed on this code. The
   * arguments are the number of entries, and then the steps.
   */
  public static void main(String[] arguments) throws IOException {
    Plan plan = Plan.discover(List.of(arguments).subList(1, arguments.length));
    Ledger ledger = read(Path.of("."));
    List<Unit> due = ledger.due(plan.exhaustive());
    due.stream()
        .limit(Integer.parseInt(arguments[0]))
        .forEach(
            unit ->
                System.out.printf(
                    "%-32s %5d s  %s%n", ledger.age(unit), plan.seconds(unit), unit.name()));
    System.out.printf(
        "%d of %d exhaustive jobs have not passed on this code%s%n",
        due.size(),
        plan.exhaustive().size(),
        due.isEmpty()
            ? ""
            : "; './skep test oldest --minutes %d' runs them"
                .formatted(plan.elapsed(due) / 60 + 1));
    if (git(Path.of("."), Stream.of("rev-parse", "--is-shallow-repository"))
        .out()
        .contains("true")) {
      System.out.println("this clone lacks older commits; 'git fetch --unshallow' gets them");
    }
    System.exit(due.isEmpty() ? 0 : 1);
  }

  static Ledger read(Path checkout) throws IOException {
    Map<String, String> passed =
        UnitTable.read(checkout.resolve(".ci/ledger"), "[0-9a-f]{7,40}", "COMMIT");
    return new Ledger(
        passed,
        git(checkout, Stream.of("rev-list", "HEAD")).orThrow().lines().toList(),
        passed.values().stream()
            .distinct()
            .filter(commit -> hasSameProduct(checkout, commit))
            .collect(Collectors.toSet()));
  }

  /** Returns the units that have not passed on this code, oldest first. */
  List<Unit> due(List<Unit> units) {
    return units.stream()
        .filter(unit -> !current.contains(passed.getOrDefault(unit.name(), "")))
        .sorted(Comparator.comparingInt(this::commitsSince).reversed())
        .toList();
  }

  String age(Unit unit) {
    String commit = passed.get(unit.name());
    if (commit == null) {
      return "never passed";
    }
    int since = commitsSince(unit);
    return commit
        + (since < history.size() ? ", " + since + " commits ago" : ", not in this history");
  }

  /** A commit that this checkout lacks is older than all, and no commit older still. */
  private int commitsSince(Unit unit) {
    String commit = passed.get(unit.name());
    return commit == null
        ? history.size() + 1
        : (int) history.stream().takeWhile(each -> !each.startsWith(commit)).count();
  }

  private static boolean hasSameProduct(Path checkout, String commit) {
    Stream<String> diff = Stream.of("diff", "--quiet", commit, "--");
    Stream<String> untracked = Stream.of("ls-files", "--others", "--exclude-standard", "--");
    return git(checkout, Stream.concat(diff, PRODUCT.stream())).exit() == 0
        && git(checkout, Stream.concat(untracked, PRODUCT.stream())).orThrow().isEmpty();
  }

  private static Ran git(Path checkout, Stream<String> arguments) {
    return Ran.of(Stream.concat(Stream.of("git", "-C", "" + checkout), arguments).toList());
  }
}
