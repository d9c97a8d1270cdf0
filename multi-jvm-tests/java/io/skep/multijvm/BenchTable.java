package io.skep.multijvm;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The samples of Skep and of its peer, which are printed as medians with their ratio. */
final class BenchTable {
  private final Map<String, Map<Member.Kind, List<Double>>> rows = new LinkedHashMap<>();

  void add(String row, Member.Kind kind, double sample) {
    rows.computeIfAbsent(row, _ -> new EnumMap<>(Member.Kind.class))
        .computeIfAbsent(kind, _ -> new ArrayList<>())
        .add(sample);
    System.out.printf(Locale.ROOT, "%s: %s: %.2f%n", kind, row, sample);
  }

  void print(String measure, String peer) {
    System.out.printf("%n| %s | Skep | %s | Ratio |%n|---|---|---|---|%n", measure, peer);
    rows.forEach(
        (row, sides) -> {
          Times skep = times(sides, Member.Kind.SKEP);
          Times other = times(sides, Member.Kind.DOCKER);
          System.out.printf(
              Locale.ROOT,
              "| %s | %s | %s | %.2f |%n",
              row,
              skep,
              other,
              skep.percentile(0.5) / other.percentile(0.5));
        });
  }

  private static Times times(Map<Member.Kind, List<Double>> sides, Member.Kind kind) {
    return new Times(
        sides.getOrDefault(kind, List.of(Double.NaN)).stream().mapToDouble(it -> it).toArray());
  }
}
