package io.skep.multijvm.stacks;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The judgement on the observations of one side or both.
 *
 * @param failures wrong values, and differences that are not listed
 * @param listed the number of facts for each reason of a listed difference
 * @param equal the number of facts that both sides have
 * @param unasked the number of answers that Docker Swarm could not be asked for
 */
record Verdict(List<String> failures, Map<String, Integer> listed, int equal, int unasked) {

  /** A wrong value of Skep fails even if it is listed, or if its peer has the same one. */
  static Verdict on(List<Observations> sides, List<ListedDifference> differences) {
    List<Fact> all = sides.stream().flatMap(side -> side.facts().stream()).toList();
    Set<String> unasked = subjects(all, fact -> fact.value().equals(Fact.NO_IPVS));
    Set<String> wrong = subjects(all, Fact::wrong);
    Map<String, Long> witnesses =
        all.stream().collect(Collectors.groupingBy(Fact::seen, Collectors.counting()));

    List<String> failures = new ArrayList<>();
    Map<String, Integer> listed = new TreeMap<>();
    for (Observations seen : sides) {
      Side side = seen.side();
      for (Fact fact : seen.facts()) {
        // Where one side is wrong, the right value of the other is no second finding.
        boolean alone =
            witnesses.get(fact.seen()) < sides.size()
                && !unasked.contains(fact.subject())
                && !wrong.contains(fact.subject());
        if (fact.wrong() && side == Side.SKEP) {
          failures.add("wrong on skep: " + fact);
        } else if (fact.wrong() || alone) {
          differences.stream()
              .filter(row -> row.covers(side, fact))
              .findFirst()
              .ifPresentOrElse(
                  row -> listed.merge(row.reason(), 1, Integer::sum),
                  () -> failures.add((alone ? "only on " : "wrong on ") + side + ": " + fact));
        }
      }
    }
    return new Verdict(
        failures, listed, Collections.frequency(witnesses.values(), 2L), unasked.size());
  }

  private static Set<String> subjects(List<Fact> facts, Predicate<Fact> which) {
    return facts.stream().filter(which).map(Fact::subject).collect(Collectors.toSet());
  }
}
