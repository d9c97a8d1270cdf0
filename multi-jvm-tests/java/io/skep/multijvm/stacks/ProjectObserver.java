package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.Wait;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Waits until a project on one host has come to rest after a step, and collects the facts. */
final class ProjectObserver {

  private static final Pattern ADDRESS =
      Pattern.compile("\\b(10|100|169|172|192|198)(\\.\\d+){3}(/\\d+)?");

  private static String lookUp(String names) {
    return """
      for name in %s; do
        nslookup -type=a -timeout=15 -retry=5 $name. 2>&1 | grep -q ^Name: && echo "name: $name" &
      done
      wait
      """
        .formatted(names);
  }

  private final ProjectHost host;
  private final Project project;
  private final Map<ProjectCheck, Set<String>> written = new HashMap<>();
  private List<String> before = List.of();

  ProjectObserver(ProjectHost host, Project project) {
    this.host = host;
    this.project = project;
  }

  List<Fact> after(Step step, int release) {
    List<Fact> facts = new ArrayList<>(untilRight(patience(), () -> counts(step)));
    if (facts.stream().anyMatch(Fact::wrong)) {
      return facts;
    }
    long deadline = patience();
    for (ProjectCheck check : project.checks()) {
      facts.addAll(untilRight(deadline, () -> answers(check, step, release)));
    }
    List<ProjectContainer> all = host.containers();
    for (Service service : project.services()) {
      for (ProjectContainer container : of(service, all)) {
        // Only a deploy must leave containers alone: the engine's restart stops them all.
        if (step != Step.ENGINE) {
          String fate = before.contains(container.id()) ? "kept" : "new";
          facts.add(new Fact(step, service.name(), "container", fate, null));
        }
        facts.addAll(inside(step, service, container));
      }
    }
    before = all.stream().map(ProjectContainer::id).toList();
    return facts;
  }

  private List<Fact> counts(Step step) {
    List<ProjectContainer> all = host.containers();
    List<String> tasks = host.runningTasks();
    List<Fact> facts = new ArrayList<>();
    for (Service service : project.services()) {
      List<ProjectContainer> its = of(service, all);
      long ready =
          its.stream()
              .filter(each -> each.isReady() && (!each.isTask() || tasks.contains(each.id())))
              .count();
      String seen = ready == its.size() ? "" + ready : its.size() + ", " + ready + " ready";
      String right = "" + Project.containersOf(service);
      facts.add(new Fact(step, service.name(), "running containers", seen, right));
    }
    return facts;
  }

  private List<Fact> answers(ProjectCheck check, Step step, int release) {
    Set<String> marks = written.computeIfAbsent(check, first -> new TreeSet<>());
    marks.add(step.toString());
    Map<String, String> values =
        Map.of(
            "STEP", step.toString(),
            "WRITTEN", String.join(" ", marks),
            "RELEASE", "" + release,
            "M1", host.address(),
            "CLIENT", Lan.OUTSIDE);
    String about = project.service(check.about()).name();
    String stated = check.anonymous() && step == Step.RECREATE ? null : check.right();
    String right = stated == null ? null : Answers.filled(stated, values);
    List<String> said =
        ask(check, Answers.filled(check.run(), values))
            .map(ran -> (ran.out() + ran.err()).strip().replaceAll("\\s+", " "))
            .toList();
    return (said.isEmpty() ? List.of("its client does not run") : said)
        .stream().map(one -> new Fact(step, about, "answer, " + check.name(), one, right)).toList();
  }

  private Stream<Ran> ask(ProjectCheck check, String script) {
    String from = check.from();
    if (from == null) {
      return Stream.of(host.fromOutside(script));
    }
    if (from.equals(ProjectCheck.HOST)) {
      return Stream.of(host.onHost(project, script));
    }
    return of(project.service(from), host.containers()).stream().map(each -> each.run(script));
  }

  /** What a container sees of its surroundings, and which names of the project it can look up. */
  private List<Fact> inside(Step step, Service service, ProjectContainer container) {
    String script = lookUp(String.join(" ", project.hostNames())) + InsideView.script();
    Ran ran = container.run(script);
    if (ran.exit() != 0) {
      return List.of(new Fact(step, service.name(), "a look inside", ran.err().strip(), ""));
    }
    return ran.out()
        .lines()
        .map(line -> ADDRESS.matcher(line).replaceAll("<address>"))
        .map(
            line -> line.replaceAll("\\b\\p{XDigit}{12}\\b", "<container>").replaceAll("\\s+", " "))
        .map(line -> line.split(":", 2))
        .map(parts -> new Fact(step, service.name(), parts[0], parts[1].strip(), null))
        .toList();
  }

  private static List<ProjectContainer> of(Service service, List<ProjectContainer> all) {
    return all.stream().filter(each -> each.service().equals(service.name())).toList();
  }

  private static long patience() {
    return System.nanoTime() + Wait.TIMEOUT.toNanos();
  }

  private static List<Fact> untilRight(long deadline, Supplier<List<Fact>> look) {
    return await()
        .until(
            look::get,
            facts -> facts.stream().noneMatch(Fact::wrong) || System.nanoTime() - deadline > 0);
  }
}
