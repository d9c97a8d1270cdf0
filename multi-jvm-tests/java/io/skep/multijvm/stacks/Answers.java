package io.skep.multijvm.stacks;

import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Asks the checks of the stacks, and remembers in which steps each has written its mark. */
final class Answers {
  private static final Pattern VARIABLE = Pattern.compile("\\$([A-Z][A-Z0-9]*)");

  private record Store(Check check, List<String> hosts) {}

  private final Site site;
  private final Side side;
  private final Map<Store, Set<String>> written = new ConcurrentHashMap<>();

  Answers(Site site, Side side) {
    this.site = site;
    this.side = side;
  }

  List<Fact> ask(Stack stack, Check check, Step step, int release, Snapshot now) {
    Service about = stack.service(check.about());
    String kind = "answer, " + check.name();
    if (about.tasksAfter(step) == 0) {
      return List.of();
    }
    if (check.balanced() && side == Side.SWARM && !Files.exists(Path.of("/proc/net/ip_vs"))) {
      return List.of(new Fact(step, about.name(), kind, Fact.NO_IPVS, null));
    }
    List<String> hosts =
        check.local() ? now.of(about).stream().map(Task::host).toList() : List.of();
    Set<String> marks = written.computeIfAbsent(new Store(check, hosts), store -> new TreeSet<>());
    marks.add(step.toString());

    Map<String, String> values = new HashMap<>();
    values.put("STEP", step.toString());
    values.put("WRITTEN", String.join(" ", marks));
    values.put("RELEASE", "" + release);
    values.put("TASKS", "" + about.tasksAfter(step));
    values.put("CLIENT", Lan.OUTSIDE);
    Site.HOSTS.forEach(host -> values.put(host.toUpperCase(Locale.ROOT), site.lan().address(host)));

    String script = filled(check.run(), values);
    Stream<Ran> clients =
        check.from() == null
            ? Stream.of(site.fromOutside(script))
            : now.of(stack.service(check.from())).stream().map(task -> task.run(site, script));
    return clients
        .map(ran -> (ran.out() + ran.err()).strip().replaceAll("\\s+", " "))
        .map(said -> new Fact(step, about.name(), kind, said, filled(check.right(), values)))
        .toList();
  }

  /** Replaces the variables that have a value, and leaves others to the shell. */
  static String filled(String text, Map<String, String> values) {
    return VARIABLE
        .matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement(values.getOrDefault(found.group(1), found.group())));
  }
}
