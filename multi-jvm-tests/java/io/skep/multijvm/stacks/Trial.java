package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Puts stacks through steps on one side, and records what is seen after each. */
final class Trial {
  private static final Duration OUTAGE = Duration.ofSeconds(7);

  /** With the outage, longer than the three heartbeats after which a node is down. */
  private static final Duration AFTERMATH = Duration.ofSeconds(10);

  private final Site site;
  private final List<Stack> stacks;
  private final Observer observer;
  private int release = 1;

  private Trial(Site site, Side side, List<Stack> stacks) {
    this.site = site;
    this.stacks = stacks;
    this.observer = new Observer(site, side, stacks);
  }

  /** Runs on new hosts, and leaves the observations and logs in {@code folder}. */
  static Observations run(
      Side side, Host.Starter hosts, List<String> names, List<Step> steps, Path folder)
      throws IOException {
    List<Stack> stacks = names.stream().map(Stack::read).toList();
    System.out.println(side + ": preparing images and hosts for " + names);
    Images images = Images.of(stacks.stream().flatMap(stack -> stack.services().stream()).toList());
    Path saved = Files.createDirectories(folder).resolve(side + ".json");
    Files.deleteIfExists(saved);
    try (Site site = new Site()) {
      try {
        site.start(hosts, images);
        String engine = site.host(Site.MANAGER).engine().ok("version", "-f", "{{.Server.Version}}");
        List<Fact> facts = new Trial(site, side, stacks).through(steps);
        Observations seen = new Observations(side, engine, names, steps, facts);
        seen.save(saved);
        return seen;
      } finally {
        site.saveLogs(folder.resolve(side + "-logs"));
      }
    }
  }

  private List<Fact> through(List<Step> steps) {
    List<Fact> all = new ArrayList<>();
    for (Step step : steps) {
      long began = System.nanoTime();
      action(step).run();
      List<Fact> facts = observer.after(step, release);
      long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
      System.out.printf(Locale.ROOT, "  %-7s %4d s %5d facts%n", step, seconds, facts.size());
      facts.stream().filter(Fact::wrong).forEach(fact -> System.out.println("    " + fact));
      all.addAll(facts);
    }
    return all;
  }

  private Runnable action(Step step) {
    return switch (step) {
      case DEPLOY -> this::deploy;
      case UPDATE -> this::update;
      case DAEMON -> site.host(Site.MANAGER)::restartDaemon;
      case ENGINE -> site.host(Site.TROUBLED)::restartEngine;
      case OUTAGE -> this::cutOff;
      case DRAIN -> () -> site.updateNode(Site.TROUBLED, "--availability=drain");
      case RETURN -> () -> site.updateNode(Site.TROUBLED, "--availability=active");
      case REPEAT, RECREATE, FRESH, TAKEOVER, UPGRADE ->
          throw new IllegalArgumentException(step + " is no step of stacks");
    };
  }

  /** Data that could land anywhere land on the troubled worker, so that each step concerns them. */
  private void deploy() {
    List<Stack> later = new ArrayList<>();
    List<String> others = Site.HOSTS.stream().filter(host -> !host.equals(Site.TROUBLED)).toList();
    others.forEach(host -> site.updateNode(host, "--availability=pause"));
    for (Stack stack : stacks) {
      List<Service> loose =
          stack.services().stream().filter(each -> each.isFree() && each.hasVolumes()).toList();
      if (loose.isEmpty()) {
        later.add(stack);
      } else {
        stack.deploy(site.manager(), release);
        loose.forEach(this::awaitNode);
      }
    }
    others.forEach(host -> site.updateNode(host, "--availability=active"));
    later.forEach(stack -> stack.deploy(site.manager(), release));
  }

  private void awaitNode(Service service) {
    await("a node for " + service.name())
        .until(
            () ->
                site.manager()
                    .ok("service", "ps", "--format={{.Node}}", service.name())
                    .contains(Site.TROUBLED));
  }

  private void update() {
    release++;
    stacks.forEach(stack -> stack.deploy(site.manager(), release));
  }

  private void cutOff() {
    try {
      site.lan().isolate(Site.TROUBLED);
      Thread.sleep(OUTAGE);
      site.lan().heal();
      Thread.sleep(AFTERMATH);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted in the outage", e);
    }
  }
}
