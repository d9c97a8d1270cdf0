package io.skep.simulation;

import io.skep.automation.ControlLoop;
import io.skep.automation.LoopStep;
import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Simulates the actor of a {@link ControlLoop} for one term. Answers come late and commands take a
 * while, so that users and other leaders can act in between.
 */
final class SimulatedLoop<Q, A> {
  private final ControlLoop<Q, A> loop;
  private final Function<Q, Optional<A>> outside;
  private final SimulatedSwarm swarm;
  private final Commands commands;
  private final BooleanSupplier leads;

  /**
   * Creates it.
   *
   * @param outside answers a question; empty if it fails
   */
  SimulatedLoop(
      ControlLoop<Q, A> loop,
      Function<Q, Optional<A>> outside,
      SimulatedSwarm swarm,
      Commands commands,
      BooleanSupplier leads) {
    this.loop = loop;
    this.outside = outside;
    this.swarm = swarm;
    this.commands = commands;
    this.leads = leads;
  }

  void start() {
    after(ControlLoop.TICK, this::tick);
  }

  private void tick() {
    take(loop.tick(swarm.view(), ControlLoop.TICK, swarm.clock().instant()));
    start();
  }

  private void take(List<LoopStep<Q>> steps) {
    for (LoopStep<Q> step : steps) {
      switch (step) {
        case LoopStep.Request<Q>(Q question) -> ask(question);
        case LoopStep.ServiceChange<Q> change ->
            after(swarm.chance().millis(200), () -> send(change));
        case LoopStep.Cancel<Q> _, LoopStep.Report<Q> _ -> {} // the answer comes all the same
      }
    }
  }

  private void ask(Q question) {
    Optional<A> answer = outside.apply(question);
    after(
        swarm.chance().millis(swarm.chance().any(50, 1000, 5000)),
        () ->
            take(
                answer.isPresent()
                    ? loop.onResponse(swarm.view(), question, answer.get())
                    : loop.onFailure(swarm.view(), question, "no answer")));
  }

  private void send(LoopStep.ServiceChange<Q> change) {
    Meta meta =
        new Meta(
            swarm.clock().instant(),
            Principal.system(loop.name()),
            Cause.command(swarm.newId(), change.reason()));
    CommandResult result =
        commands.service(change.id(), change.command(), meta).toCompletableFuture().join();
    take(loop.onExecuted(swarm.view(), change, result));
  }

  private void after(Duration wait, Runnable action) {
    swarm
        .time()
        .after(
            wait,
            () -> {
              if (leads.getAsBoolean()) {
                action.run();
              }
            });
  }
}
