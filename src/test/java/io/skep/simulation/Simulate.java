package io.skep.simulation;

import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the simulation with many seeds on all cores: {@code --seeds N [--from S] [--most BROKEN]
 * [--steps TOLD] [--only core|sickness|automation]}.
 */
public final class Simulate {
  /** The default number of steps to print before a failure. */
  static final int STEPS = 60;

  /** A seed that failed, because of a violated condition or an exception. */
  record Broken(long seed, Throwable why, String lastSteps) {
    String law() {
      return why instanceof LawBroken broken ? broken.law() : why.toString();
    }

    @Override
    public String toString() {
      return "seed " + seed + ": " + why.getMessage() + lastSteps;
    }
  }

  /** Which stories a seed tells. */
  enum Part {
    /** A {@link Crowd} and a {@link Story}. */
    CORE,
    /** A {@link Story} with {@link Sickness}. */
    SICKNESS,
    /** An {@link AutomatedStory}. */
    AUTOMATION
  }

  private Simulate() {}

  /** Runs one seed; returns null if it succeeded. */
  static @Nullable Broken run(Part part, long seed, int steps) {
    if (part == Part.AUTOMATION) {
      AutomatedStory story = new AutomatedStory(Seeds.generator(seed), steps);
      return attempt(seed, story::run, story::lastSteps);
    }
    if (part == Part.SICKNESS) {
      Story story = Story.withSickHosts(Seeds.generator(seed), steps);
      return attempt(seed, story::run, story::lastSteps);
    }
    Crowd crowd = new Crowd(Seeds.generator(seed), steps);
    Story story = new Story(Seeds.generator(seed), steps);
    Broken broken = attempt(seed, crowd::run, crowd::lastSteps);
    return broken == null ? attempt(seed, story::run, story::lastSteps) : broken;
  }

  private static @Nullable Broken attempt(long seed, Runnable story, Supplier<String> lastSteps) {
    try {
      story.run();
      return null;
    } catch (LawBroken | RuntimeException e) {
      return new Broken(seed, e, lastSteps.get());
    }
  }

  /** Runs {@code count} seeds; stops after {@code most} failures. */
  static List<Broken> run(Part part, long from, long count, int most, int steps) {
    List<Broken> broken = new ArrayList<>();
    AtomicLong next = new AtomicLong(from);
    AtomicBoolean over = new AtomicBoolean();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      threads.add(
          Thread.ofPlatform()
              .start(
                  () -> {
                    for (long seed = next.getAndIncrement();
                        seed < from + count && !over.get();
                        seed = next.getAndIncrement()) {
                      Broken one = run(part, seed, steps);
                      if (one != null) {
                        synchronized (broken) {
                          broken.add(one);
                          over.set(broken.size() >= most);
                        }
                      }
                    }
                  }));
    }
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      over.set(true);
      Thread.currentThread().interrupt();
    }
    return broken;
  }

  /**
   * Returns the violated condition and the seed of the first failure; empty if all seeds succeed.
   */
  public static String firstBroken(long seeds) {
    List<Broken> broken = run(Part.CORE, 1, seeds, 1, STEPS);
    return broken.isEmpty()
        ? ""
        : "\"" + broken.getFirst().law() + "\", seed " + broken.getFirst().seed();
  }

  /** Returns the first seed whose story with automation breaks this law; 0 if none does. */
  public static long firstToBreak(String law, long seeds) {
    for (long seed = 1; seed <= seeds; seed++) {
      Broken broken = run(Part.AUTOMATION, seed, 0);
      if (broken != null && broken.law().equals(law)) {
        return seed;
      }
    }
    return 0;
  }

  private static Part part(String name) {
    if (!name.matches("core|sickness|automation")) {
      System.err.println(
          "skep simulate: --only " + name + " (expected: core, sickness or automation)");
      System.exit(1);
    }
    return Part.valueOf(name.toUpperCase(Locale.ROOT));
  }

  /** Exits with 1 if any seed fails. */
  public static void main(String[] args) {
    long seeds = 2000;
    long from = 1;
    int most = 10;
    int steps = STEPS;
    List<Part> parts = List.of(Part.values());
    for (int i = 0; i + 1 < args.length; i += 2) {
      switch (args[i]) {
        case "--seeds" -> seeds = Long.parseLong(args[i + 1]);
        case "--most" -> most = Integer.parseInt(args[i + 1]);
        case "--steps" -> steps = Integer.parseInt(args[i + 1]);
        case "--from" -> from = Long.parseLong(args[i + 1]);
        case "--only" -> parts = List.of(part(args[i + 1]));
        default -> {
          System.err.println(
              "skep simulate: --seeds N, --from S, --most M, --steps K, --only PART; not "
                  + args[i]);
          System.exit(1);
        }
      }
    }
    long start = System.nanoTime();
    List<Broken> broken = new ArrayList<>();
    for (Part part : parts) {
      broken.addAll(run(part, from, seeds, most, steps));
    }
    broken.forEach(System.out::println);
    Map<String, List<Long>> byLaw = new TreeMap<>();
    broken.forEach(one -> byLaw.computeIfAbsent(one.law(), l -> new ArrayList<>()).add(one.seed()));
    byLaw.forEach((law, seedsOf) -> System.out.println(law + ": seeds " + seedsOf));
    System.out.printf(
        "%d seeds from %d in %d s: %d broke a law%n",
        seeds, from, Duration.ofNanos(System.nanoTime() - start).toSeconds(), broken.size());
    System.exit(broken.isEmpty() ? 0 : 1);
  }
}
