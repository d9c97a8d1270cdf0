package io.skep.multijvm.stacks;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Puts Compose projects through steps on one host, and records what is seen after each. */
final class ProjectTrial {
  private final ProjectHost host;
  private final Side side;
  private final List<Project> projects;
  private final Map<Project, ProjectObserver> observers;
  private final Path log;
  private int release = 1;

  private ProjectTrial(ProjectHost host, Side side, List<Project> projects, Path log) {
    this.host = host;
    this.side = side;
    this.log = log;
    this.projects = projects;
    this.observers =
        projects.stream()
            .collect(Collectors.toMap(Function.identity(), one -> new ProjectObserver(host, one)));
  }

  /** Runs on new hosts, and leaves the observations and logs in {@code folder}. */
  static Observations run(Side side, List<String> names, List<Step> steps, Path folder)
      throws IOException {
    List<Project> projects = names.stream().map(Project::read).toList();
    System.out.println(side + ": preparing images and a host for " + names);
    Images images = Images.of(projects.stream().flatMap(one -> one.services().stream()).toList());
    Path saved = Files.createDirectories(folder).resolve(side + ".json");
    Path log = folder.resolve(side + ".log");
    Files.deleteIfExists(saved);
    Files.deleteIfExists(log);
    String engine = "";
    List<Fact> facts = new ArrayList<>();
    for (List<Step> onOneHost : byHost(steps)) {
      try (ProjectHost host = new ProjectHost()) {
        ProjectTrial trial = new ProjectTrial(host, side, projects, log);
        try {
          if (side == Side.SKEP && onOneHost.contains(Step.DEPLOY)) {
            host.startSkep();
          }
          host.prepare(projects, images);
          engine = host.host().engine().ok("version", "-f", "{{.Server.Version}}");
          onOneHost.forEach(step -> facts.addAll(trial.through(step)));
        } finally {
          trial.note(Site.logsOf(host.host()));
        }
      }
    }
    Observations seen = new Observations(side, engine, names, steps, facts);
    seen.save(saved);
    return seen;
  }

  /** Divides the steps where a new host begins. */
  private static List<List<Step>> byHost(List<Step> steps) {
    int fresh = steps.indexOf(Step.FRESH);
    return fresh <= 0
        ? List.of(steps)
        : List.of(steps.subList(0, fresh), steps.subList(fresh, steps.size()));
  }

  private List<Fact> through(Step step) {
    long began = System.nanoTime();
    if (step == Step.UPDATE || step == Step.UPGRADE) {
      release++;
    } else if (step == Step.ENGINE) {
      host.restartEngine();
    } else if (step == Step.TAKEOVER && side == Side.SKEP) {
      host.startSkep();
    }
    List<Fact> seen = Collections.synchronizedList(new ArrayList<>());
    Threads.each(projects, project -> seen.addAll(through(step, project)));
    List<Fact> facts = seen.stream().distinct().sorted(Comparator.comparing(Fact::seen)).toList();
    long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
    System.out.printf(Locale.ROOT, "  %-8s %4d s %5d facts%n", step, seconds, facts.size());
    facts.stream().filter(Fact::wrong).forEach(fact -> System.out.println("    " + fact));
    return facts;
  }

  private List<Fact> through(Step step, Project project) {
    for (Ran ran : commands(step, project)) {
      note(step + ": " + ran + "\n");
      if (ran.exit() != 0) {
        return List.of(new Fact(step, project.name() + "_all", "exit code", "" + ran.exit(), "0"));
      }
    }
    return observers.get(project).after(step, release);
  }

  private synchronized void note(String text) {
    try {
      Files.writeString(log, text, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Ran> commands(Step step, Project project) {
    return switch (step) {
      case DEPLOY, REPEAT, UPDATE, FRESH, UPGRADE -> List.of(host.up(project, release));
      case RECREATE -> List.of(host.down(project, release), host.up(project, release));
      case TAKEOVER -> List.of(host.takeOver(project, release));
      case ENGINE -> List.of();
      case DAEMON, OUTAGE, DRAIN, RETURN ->
          throw new IllegalArgumentException(step + " is no step of projects");
    };
  }
}
