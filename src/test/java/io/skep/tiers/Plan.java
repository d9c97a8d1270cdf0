package io.skep.tiers;

import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toList;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Chooses what a run of {@code skep test} consists of, and packs it into jobs for {@code .ci/jobs}.
 *
 * @param units all that there is to run
 * @param times the elapsed seconds and the CPU seconds, as in {@code .ci/times}, by a unit's name
 */
record Plan(List<Unit> units, Map<String, String> times) {

  /** Short classes share a JVM for at least this time, as its start takes long. */
  private static final int JOB_SECONDS = 120;

  /** A class of the integration tier that takes at least this long is not in every run of CI. */
  private static final int MIN_LONG_SECONDS = 5;

  /**
   * Prints the jobs. The arguments are a tier, "all" or "ci" with the share, or "oldest" with the
   * minutes, and then the steps.
   */
  public static void main(String[] arguments) throws IOException {
    Plan plan = discover(List.of(arguments).subList(2, arguments.length));
    List<Unit> chosen =
        arguments[0].equals("oldest")
            ? plan.fitting(
                Ledger.read(Path.of(".")).due(plan.exhaustive()),
                60 * Integer.parseInt(arguments[1]))
            : plan.select(arguments[0], Share.parse(arguments[1]));
    plan.jobs(chosen).forEach(job -> System.out.println(plan.line(job)));
  }

  static Plan discover(List<String> steps) throws IOException {
    List<Case> cases = Case.discover();
    if (cases.isEmpty()) {
      throw new IllegalStateException("no tests were found in target/test-classes");
    }
    return of(cases, steps, readTimes());
  }

  static Map<String, String> readTimes() throws IOException {
    return UnitTable.read(Path.of(".ci/times"), "\\d{1,6} (\\d{1,6}|-)", "SECONDS CPU");
  }

  static Plan of(List<Case> cases, List<String> steps, Map<String, String> times) {
    List<Unit> units = new ArrayList<>(List.of(new Unit.Fast()));
    steps.forEach(step -> units.add(new Unit.Step(step)));
    for (Pass pass : Pass.values()) {
      cases.stream()
          .filter(test -> pass.includes(test) && (pass != Pass.FIRST || test.tier() != Tier.FAST))
          .collect(groupingBy(test -> test.className() + " " + test.tier()))
          .values()
          .forEach(ofClass -> units.addAll(divide(pass, ofClass)));
    }
    units.sort(Comparator.comparing(Unit::name));
    return new Plan(List.copyOf(units), times);
  }

  private static List<Unit> divide(Pass pass, List<Case> ofClass) {
    List<Unit> units = new ArrayList<>();
    for (Case test : ofClass) {
      Share.all(test.slices())
          .forEach(slice -> units.add(new Unit.Methods(pass, List.of(test), true, slice)));
    }
    List<Case> rest = ofClass.stream().filter(test -> test.slices() == 0).toList();
    if (!rest.isEmpty()) {
      boolean isSplit = !units.isEmpty() || pass.namesMethod(rest.getFirst());
      units.add(new Unit.Methods(pass, rest, isSplit, Share.WHOLE));
    }
    return units;
  }

  List<Unit> exhaustive() {
    return select("exhaustive", Share.WHOLE);
  }

  /**
   * With "ci", the share is one of the long classes, and the rest of the first two tiers is whole.
   */
  List<Unit> select(String what, Share share) {
    if (what.equals("ci")) {
      Map<Boolean, List<Unit>> byLength =
          units.stream()
              .filter(unit -> unit.tier() != Tier.EXHAUSTIVE)
              .collect(partitioningBy(this::rotates));
      return Stream.concat(
              byLength.get(false).stream(), share.of(byLength.get(true), this::cpuSeconds).stream())
          .toList();
    }
    return share.of(
        units.stream()
            .filter(unit -> what.equals("all") || what.equals(unit.tier().toString()))
            .toList(),
        this::seconds);
  }

  /** A class that has not been measured runs always, as does one with the tag {@code gate}. */
  private boolean rotates(Unit unit) {
    return measured(unit, 0, 0) >= MIN_LONG_SECONDS && !unit.hasTag("gate");
  }

  /**
   * Returns those of the units, in their order, that are expected to end within this time. The
   * first is always among them, or a long one would never run.
   */
  List<Unit> fitting(List<Unit> wanted, int maxSeconds) {
    List<Unit> chosen = new ArrayList<>();
    for (Unit unit : wanted) {
      chosen.add(unit);
      if (chosen.size() > 1 && elapsed(chosen) > maxSeconds) {
        chosen.removeLast();
      }
    }
    return chosen;
  }

  /** Returns the least time in which {@code .ci/jobs} can run these units. */
  int elapsed(List<Unit> chosen) {
    Map<Load, List<Unit>> byLoad = chosen.stream().collect(groupingBy(Unit::load));
    ToIntFunction<Load> sum = load -> seconds(byLoad.getOrDefault(load, List.of()));
    int longest =
        chosen.stream()
            .filter(unit -> unit.load() != Load.ALONE)
            .mapToInt(this::seconds)
            .max()
            .orElse(0);
    int swarms = sum.applyAsInt(Load.SWARM);
    int together =
        Math.max(
            swarms / Load.SWARM.maxAtOnce,
            (swarms + sum.applyAsInt(Load.HOST)) / Load.HOST.maxAtOnce);
    return Math.max(longest, together) + sum.applyAsInt(Load.ALONE);
  }

  /**
   * Returns the jobs, longest first. A job takes an eighth of the units like it that are left, so
   * there are few jobs, and those at the end are short.
   */
  List<List<Unit>> jobs(List<Unit> chosen) {
    List<List<Unit>> jobs = new ArrayList<>();
    for (List<Unit> alike :
        chosen.stream()
            .sorted(Comparator.comparing(Unit::name))
            .collect(groupingBy(Plan::jobKey, LinkedHashMap::new, toList()))
            .values()) {
      jobs.add(new ArrayList<>());
      int left = seconds(alike);
      for (Unit unit : alike) {
        if (seconds(jobs.getLast()) >= Math.max(JOB_SECONDS, left / 8)) {
          left -= seconds(jobs.getLast());
          jobs.add(new ArrayList<>());
        }
        jobs.getLast().add(unit);
      }
    }
    // Beside three others, a job also waits for a core about twice as long as it uses one.
    jobs.sort(
        comparingInt(job -> -seconds(job) - 2 * job.stream().mapToInt(this::cpuSeconds).sum()));
    return jobs;
  }

  /** Units with the same key can run in one JVM. */
  private static String jobKey(Unit unit) {
    return unit instanceof Unit.Methods methods && methods.load() == Load.HOST && !methods.isSplit()
        ? unit.tier() + " " + methods.pass() + " " + methods.options()
        : unit.name();
  }

  /** Returns the seconds, the load, the tier, the names of the units, and the arguments. */
  String line(List<Unit> job) {
    Unit first = job.getFirst();
    String arguments =
        switch (first) {
          case Unit.Fast _ -> "";
          case Unit.Step step -> step.step();
          case Unit.Methods methods ->
              job.stream().map(unit -> ((Unit.Methods) unit).pattern()).collect(joining(","))
                  + " "
                  + methods.options();
        };
    return "%s %s %s %s %s"
        .formatted(
            seconds(job),
            first.load(),
            first.tier(),
            job.stream().map(Unit::name).collect(joining(",")),
            arguments);
  }

  int seconds(Unit unit) {
    return measured(unit, 0, unit.defaultSeconds());
  }

  /** CI keeps both cores busy, so CPU time decides how long it takes. */
  private int cpuSeconds(Unit unit) {
    return Math.max(1, measured(unit, 1, seconds(unit)));
  }

  private int measured(Unit unit, int column, int otherwise) {
    String value = times.getOrDefault(unit.name(), "- -").split(" ")[column];
    return value.equals("-") ? otherwise : Integer.parseInt(value);
  }

  int seconds(List<Unit> job) {
    return job.stream().mapToInt(this::seconds).sum();
  }
}
