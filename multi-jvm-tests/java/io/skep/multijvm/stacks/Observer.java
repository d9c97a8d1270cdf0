package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Wait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/** Waits until the stacks have come to rest after a step, and collects the facts. */
final class Observer {

  private final Site site;
  private final List<Stack> stacks;
  private final List<Service> services;
  private final Answers answers;
  private Snapshot before = Snapshot.EMPTY;

  Observer(Site site, Side side, List<Stack> stacks) {
    this.site = site;
    this.stacks = stacks;
    this.services = stacks.stream().flatMap(stack -> stack.services().stream()).toList();
    this.answers = new Answers(site, side);
  }

  /** Begins anew if a container ends meanwhile, so that all facts are about the same ones. */
  List<Fact> after(Step step, int release) {
    List<Fact> facts = Collections.synchronizedList(new ArrayList<>());
    await("the stacks at rest after " + step)
        .untilAsserted(
            () -> {
              facts.clear();
              Snapshot now = Snapshot.take(site, services, step);
              Threads.each(stacks, stack -> facts.addAll(look(stack, step, release, now)));
              assertThat(Snapshot.take(site, services, step).lives()).isEqualTo(now.lives());
              before = now;
            });
    return facts.stream().distinct().sorted(Comparator.comparing(Fact::seen)).toList();
  }

  private List<Fact> look(Stack stack, Step step, int release, Snapshot now) {
    long deadline = System.nanoTime() + Wait.TIMEOUT.toNanos();
    BooleanSupplier hopeless =
        () ->
            System.nanoTime() - deadline > 0
                || stack.services().stream()
                    .flatMap(service -> now.of(service).stream())
                    .anyMatch(task -> !task.network(site).exists());
    List<Fact> facts = new ArrayList<>();
    for (Check check : stack.checks()) {
      facts.addAll(untilRight(() -> answers.ask(stack, check, step, release, now), hopeless));
    }
    facts.addAll(untilRight(() -> new Names(site, step, now).of(stack), hopeless));
    for (Service service : stack.services()) {
      facts.addAll(new Placement(step, before, now).of(service));
      now.of(service).forEach(task -> facts.addAll(new InsideView(site, step).of(service, task)));
    }
    return facts;
  }

  private static List<Fact> untilRight(Callable<List<Fact>> look, BooleanSupplier hopeless) {
    return await()
        .until(look, facts -> facts.stream().noneMatch(Fact::wrong) || hopeless.getAsBoolean());
  }
}
