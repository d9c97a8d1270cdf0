package io.skep.multijvm;

import static io.skep.testbed.Wait.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Sequences of maintenance, {@code skep chaos-maintenance}: hosts are promoted, demoted, joined,
 * taken out, restarted, rebooted and replaced in an order of the seed's. Each sequence has to end
 * with every host in the role that the swarm shows, and healthy, or with {@code health} saying why
 * not.
 */
@Command(
    name = "skep chaos-maintenance",
    mixinStandardHelpOptions = true,
    description = "Plays random maintenance on a swarm of real processes; 1: one ended badly.")
public final class Maintenance implements Callable<Integer> {
  private static final Pattern MANAGERS = Pattern.compile("managers: ([^;]*); leader (\\w+)");
  private static final String WELL = "";

  @Option(names = "--rounds", defaultValue = "20", description = "Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Option(names = "--seed", defaultValue = "1", description = "Default: ${DEFAULT-VALUE}.")
  private long seed;

  @Option(
      names = "--steps",
      defaultValue = "5",
      description = "How many things a round does (default: ${DEFAULT-VALUE}).")
  private int steps;

  @Option(names = "--managers", defaultValue = "3", description = "Default: ${DEFAULT-VALUE}.")
  private int managers;

  @Option(names = "--workers", defaultValue = "2", description = "Default: ${DEFAULT-VALUE}.")
  private int workers;

  /** How a sequence ended. */
  enum End {
    WELL,
    /** Not well, and a host's health says what is wrong. */
    SAID,
    /** Not well, and every host's health says ok; or a request was never answered. */
    BAD
  }

  /** How a sequence ended, and what was seen. */
  record Outcome(End end, Duration after, String seen, List<String> done) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "%s after %.1f s: %s%s", end, after.toMillis() / 1e3, done, seen);
    }
  }

  /** Plays the sequences; 1 where one ended badly. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Maintenance()).execute(arguments));
  }

  @Override
  public Integer call() {
    Map<End, Integer> ends = new TreeMap<>();
    Swarm swarm = Swarm.start(Member.Kind.SKEP, managers, workers);
    try {
      for (int round = 0; round < rounds; round++) {
        Outcome outcome = play(swarm, seed + round, steps);
        System.out.println("seed " + (seed + round) + " " + outcome);
        ends.merge(outcome.end(), 1, Integer::sum);
        if (outcome.end() != End.WELL) {
          Evidence.keep(swarm, List.of()).forEach(line -> System.out.println("  " + line));
          swarm.close();
          swarm = Swarm.start(Member.Kind.SKEP, managers, workers);
        }
      }
    } finally {
      swarm.close();
    }
    System.out.println(ends);
    return ends.containsKey(End.BAD) ? 1 : 0;
  }

  /** Plays one sequence on a swarm that is well, and waits until it is well again. */
  static Outcome play(Swarm swarm, long seed, int steps) {
    Upkeep upkeep = new Upkeep(swarm, new SplittableRandom(seed));
    long began = System.nanoTime();
    try {
      upkeep.play(steps);
      began = System.nanoTime();
      String lack = awaitWell(swarm, upkeep);
      Duration after = Duration.ofNanos(System.nanoTime() - began);
      if (lack.equals(WELL)) {
        return new Outcome(End.WELL, after, "", upkeep.done());
      }
      String said = complaints(swarm);
      return new Outcome(
          said.isEmpty() ? End.BAD : End.SAID,
          after,
          "\n  " + lack + "\n  health: " + said,
          upkeep.done());
    } catch (ConditionTimeoutException | AssertionError | IllegalStateException e) {
      Duration after = Duration.ofNanos(System.nanoTime() - began);
      String seen = "\n  " + e + "\n  health: " + complaints(swarm);
      return new Outcome(End.BAD, after, seen, upkeep.done());
    }
  }

  private static String awaitWell(Swarm swarm, Upkeep upkeep) {
    String[] lack = {"nothing was seen"};
    try {
      await()
          .until(
              () -> {
                lack[0] = lack(swarm, upkeep);
                return lack[0].equals(WELL);
              });
    } catch (ConditionTimeoutException e) {
      return lack[0];
    }
    return WELL;
  }

  /** What is not yet as it has to be; empty when all is. */
  private static String lack(Swarm swarm, Upkeep upkeep) {
    try {
      Member asked = upkeep.manager();
      Map<String, Node> shown = new TreeMap<>();
      swarm.nodes(asked).forEach(node -> shown.put(node.id(), node));
      Set<String> managing = new TreeSet<>();
      for (Member member : swarm.members()) {
        Upkeep.Standing own = Upkeep.Standing.of(member);
        if (own.isIn()) {
          Node node = shown.remove(own.node());
          if (node == null || !node.isWell() || node.isManager() != own.manages()) {
            return member.name() + " says " + own + ", the swarm shows " + node;
          }
          if (own.manages()) {
            managing.add(own.node());
          }
        } else if (!"inactive".equals(own.state())) {
          return member.name() + " says " + own;
        }
      }
      if (!shown.isEmpty()) {
        return "nodes of no host: " + shown.values();
      }
      String group = group(swarm, managing);
      return group.isEmpty() ? complaints(swarm) : group;
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Whoever votes has to be a manager: a dead member would make the next failure an outage. */
  private static String group(Swarm swarm, Set<String> managing) throws IOException {
    for (Member member : swarm.members()) {
      Upkeep.Standing own = Upkeep.Standing.of(member);
      Matcher said = MANAGERS.matcher(((SkepMember) member).daemon().log());
      String last = "";
      String leader = "";
      while (said.find()) {
        last = said.group(1);
        leader = said.group(2);
      }
      if (own.manages() && own.node().equals(leader)) {
        Set<String> voting = new TreeSet<>();
        List.of(last.split(", ")).forEach(each -> voting.add(each.split(" ")[0]));
        return voting.equals(managing)
            ? ""
            : "the managers' group is " + last + " (expected: " + managing + ")";
      }
    }
    return "no leader tells who votes";
  }

  /** What the hosts' own health says that is not ok. */
  private static String complaints(Swarm swarm) {
    List<String> all = new ArrayList<>();
    for (Member member : swarm.members()) {
      try {
        JsonNode health = swarm.api(member).get("/skep/v1/health").json();
        if (!"ok".equals(health.path("status").asText())) {
          all.add(member.name() + ": " + health.path("message").asText());
        }
      } catch (IOException e) {
        all.add(member.name() + ": " + e);
      }
    }
    return String.join("; ", all);
  }
}
