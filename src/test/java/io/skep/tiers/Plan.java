package io.skep.tiers;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toMap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Chooses what a run of {@code skep test} consists of, and packs it into jobs for {@code .ci/jobs}.
 *
 * @param units all that there is to run
 * @param times the expected seconds, by the name of a unit
 */
record Plan(List<Unit> units, Map<String, Integer> times) {

  /** Short classes share a JVM for at least this time, as its start takes long. */
  private static final int JOB_SECONDS = 240;

  /** Prints the jobs. The arguments are a tier, "all" or "ci", then the share and the steps. */
  public static void main(String[] arguments) throws IOException {
    List<String> steps = List.of(arguments).subList(2, arguments.length);
    List<Case> cases = Case.discover();
    if (cases.isEmpty()) {
      throw new IllegalStateException("no tests were found in target/test-classes");
    }
    Plan plan = of(cases, steps, readTimes());
    for (List<Unit> job : plan.jobs(plan.select(arguments[0], Share.parse(arguments[1])))) {
      System.out.println(plan.line(job));
    }
  }

  static Map<String, Integer> readTimes() throws IOException {
    return Files.readAllLines(Path.of(".ci/times")).stream()
        .map(line -> line.split(" "))
        .collect(toMap(words -> words[1], words -> Integer.parseInt(words[0])));
  }

  static Plan of(List<Case> cases, List<String> steps, Map<String, Integer> times) {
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
      units.add(new Unit.Methods(pass, rest, !units.isEmpty(), Share.WHOLE));
    }
    return units;
  }

  /** With "ci", the share is one of the exhaustive tier, and the other tiers run whole. */
  List<Unit> select(String what, Share share) {
    if (what.equals("ci")) {
      return Stream.concat(
              units.stream().filter(unit -> unit.tier() != Tier.EXHAUSTIVE),
              select("exhaustive", share).stream())
          .toList();
    }
    return share.of(
        units.stream()
            .filter(unit -> what.equals("all") || what.equals(unit.tier().toString()))
            .toList(),
        this::seconds);
  }

  /**
   * Returns the jobs, longest first. A job takes a quarter of the units like it that are left, so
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
        if (seconds(jobs.getLast()) >= Math.max(JOB_SECONDS, left / 4)) {
          left -= seconds(jobs.getLast());
          jobs.add(new ArrayList<>());
        }
        jobs.getLast().add(unit);
      }
    }
    jobs.sort(Comparator.comparingInt(job -> -seconds(job)));
    return jobs;
  }

  /** Units with the same key can run in one JVM. */
  private static String jobKey(Unit unit) {
    return unit instanceof Unit.Methods methods && !methods.hasSwarm() && !methods.isSplit()
        ? unit.tier() + " " + methods.pass() + " " + methods.options()
        : unit.name();
  }

  /** Returns the seconds, the kind, the tier, the names of the units, and the arguments. */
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
            first.hasSwarm() ? "swarm" : "host",
            first.tier(),
            job.stream().map(Unit::name).collect(joining(",")),
            arguments);
  }

  int seconds(Unit unit) {
    return times.getOrDefault(unit.name(), unit.defaultSeconds());
  }

  int seconds(List<Unit> job) {
    return job.stream().mapToInt(this::seconds).sum();
  }
}
