package io.skep.multijvm.stacks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code skep compare}; see {@code docs/dev/compatibility-tests.md}. */
@Command(
    name = "skep compare",
    sortOptions = false,
    description = {
      "Runs the same stacks on Docker Swarm and on Skep, on three simulated hosts each, and compares what containers and clients see. With --peer compose, runs Compose projects under Docker Compose and Skep, on one host each. Needs root.",
      "Exit code 1: a wrong value, or a difference that docs/dev/compatibility-tests.md does not list."
    })
public final class Compare implements Callable<Integer> {
  private static final String DIST = "target/dist";

  /** Docker 20.10 sometimes says this of every new task in an overlay network after a restart. */
  private static final String LEFT_VXLAN = "error creating vxlan interface: file exists";

  @Option(names = "--peer", description = "Compares with swarm, the default, or with compose.")
  private Side peer = Side.SWARM;

  @Option(
      names = "--stacks",
      split = ",",
      paramLabel = "NAME",
      description =
          "Default: all in multi-jvm-tests/stacks, or for compose in multi-jvm-tests/projects; with --package etcd,postgres,traefik.")
  private Set<String> stacks = new TreeSet<>();

  @Option(
      names = "--steps",
      split = ",",
      paramLabel = "STEP",
      description =
          "Some of deploy, update, daemon, engine, outage, drain, return; for compose, of deploy, repeat, update, engine, recreate, fresh, takeover, upgrade. Default: all.")
  private List<Step> steps = new ArrayList<>();

  @Option(
      names = "--side",
      description = "Checks only the peer or only skep, against the right values.")
  private @Nullable Side side;

  @Option(
      names = "--reuse",
      split = ",",
      paramLabel = "SIDE",
      description = "Reads the saved observations of the peer or skep instead of running it.")
  private List<Side> reused = new ArrayList<>();

  @Option(
      names = "--package",
      arity = "0..1",
      fallbackValue = DIST,
      paramLabel = "DEB",
      description = "Installs this package on hosts with systemd. Default: that in " + DIST + ".")
  private @Nullable Path installed;

  @Option(
      names = "--out",
      description =
          "Keeps observations and logs. Default: target/compare, or for compose target/compare-compose.")
  private @Nullable Path out;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  boolean help;

  /** Exits with 1 if the comparison fails, and with 2 if it cannot begin. */
  public static void main(String[] arguments) {
    System.exit(run(arguments));
  }

  static int run(String... arguments) {
    return new CommandLine(new Compare())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .execute(arguments);
  }

  @Override
  public Integer call() throws IOException {
    try {
      checkSides();
      List<ListedDifference> differences = ListedDifference.documented(peer);
      List<Observations> sides = observe();
      Verdict verdict = Verdict.on(sides, differences);
      print(sides, verdict);
      return verdict.failures().isEmpty() ? 0 : 1;
    } catch (IllegalArgumentException e) {
      System.err.println("skep compare: " + e.getMessage());
      return 2;
    } catch (ConditionTimeoutException | AssertionError e) {
      System.out.println("FAILED: " + e.getMessage() + "\nThe logs are in " + folder());
      return 1;
    }
  }

  private void checkSides() {
    if (peer == Side.SKEP) {
      throw new IllegalArgumentException("--peer: skep (expected: swarm or compose)");
    }
    for (Side named : Stream.concat(Stream.ofNullable(side), reused.stream()).toList()) {
      if (named != peer && named != Side.SKEP) {
        throw new IllegalArgumentException(
            "side: %1$s (expected: %2$s or skep, or --peer %1$s)".formatted(named, peer));
      }
    }
    if (peer == Side.COMPOSE && installed != null) {
      throw new IllegalArgumentException("--package with --peer compose (expected: one of them)");
    }
  }

  private List<Observations> observe() throws IOException {
    List<String> names = stacks.isEmpty() ? usualNames() : List.copyOf(stacks);
    List<Step> ordered = Step.chosen(peer, steps);
    // First all that can be refused, as a trial takes minutes.
    List<Observations> sides = new ArrayList<>();
    Map<Side, Host.Starter> trials = new EnumMap<>(Side.class);
    for (Side each : side == null ? List.of(peer, Side.SKEP) : List.of(side)) {
      if (reused.contains(each)) {
        sides.add(Observations.read(folder().resolve(each + ".json")).part(names, ordered));
      } else {
        trials.put(each, hosts(each));
      }
    }
    for (var trial : trials.entrySet()) {
      sides.add(
          peer == Side.COMPOSE
              ? ProjectTrial.run(trial.getKey(), names, ordered, folder())
              : tryStacks(trial.getKey(), trial.getValue(), names, ordered));
    }
    return sides;
  }

  /** Only Swarm gets a second trial, and only if its engine has broken a network for good. */
  private Observations tryStacks(
      Side of, Host.Starter hosts, List<String> names, List<Step> ordered) throws IOException {
    try {
      return Trial.run(of, hosts, names, ordered, folder());
    } catch (ConditionTimeoutException e) {
      if (of != Side.SWARM || !String.valueOf(e.getMessage()).contains(LEFT_VXLAN)) {
        throw e;
      }
      System.out.println("swarm: \"" + LEFT_VXLAN + "\"; beginning again on new hosts");
      return Trial.run(of, hosts, names, ordered, folder());
    }
  }

  private List<String> usualNames() {
    if (peer == Side.COMPOSE) {
      return Project.names();
    }
    return installed == null ? Stack.names() : Stack.MAIN;
  }

  private Path folder() {
    Path usual = Path.of(peer == Side.COMPOSE ? "target/compare-compose" : "target/compare");
    return out == null ? usual : out;
  }

  private Host.Starter hosts(Side of) throws IOException {
    String user = System.getProperty("user.name");
    if (!user.equals("root")) {
      throw new IllegalArgumentException("user: " + user + " (expected: root)");
    }
    return switch (of) {
      case SWARM, COMPOSE -> DockerHost::start;
      case SKEP ->
          installed == null ? SkepHost::start : PackageHost.with(deb(installed), Images.CACHE);
    };
  }

  private static Path deb(Path given) throws IOException {
    try (Stream<Path> files = Files.isDirectory(given) ? Files.list(given) : Stream.of(given)) {
      return files
          .filter(file -> Files.isRegularFile(file) && file.toString().endsWith(".deb"))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "--package: "
                          + given
                          + " (expected: a .deb; './skep package deb' builds one)"));
    }
  }

  private void print(List<Observations> sides, Verdict verdict) {
    verdict
        .listed()
        .forEach((reason, count) -> System.out.println("listed (" + count + "): " + reason));
    verdict.failures().forEach(System.out::println);
    for (Observations seen : sides) {
      long stated = seen.facts().stream().filter(fact -> fact.right() != null).count();
      System.out.printf(
          Locale.ROOT,
          "%s on engine %s: %d facts, %d of them with a stated right value%n",
          seen.side(),
          seen.engine(),
          seen.facts().size(),
          stated);
    }
    if (sides.size() > 1) {
      System.out.println(verdict.equal() + " facts are equal");
    }
    if (verdict.unasked() > 0) {
      System.out.println(verdict.unasked() + " answers of swarm were " + Fact.NO_IPVS);
    }
    System.out.println(
        verdict.failures().isEmpty()
            ? "passed"
            : "FAILED: " + verdict.failures().size() + " findings; the logs are in " + folder());
  }
}
