package io.skep.agent;

import io.skep.agent.store.TaskStore;
import io.skep.agent.task.AgentEvent;
import io.skep.protocol.AgentMessage;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The node agent's initial actor behavior: stashes all messages until its stored tasks are read.
 */
final class StoreLoading {
  private static final int STASH_CAPACITY = 10_000;

  private StoreLoading() {}

  /** Continues with {@code start} once the store is read; fails if it cannot be read. */
  static Behavior<AgentMessage> create(
      CompletionStage<TaskStore.Contents> contents,
      BiFunction<TaskStore.Contents, TimerScheduler<AgentMessage>, Behavior<AgentMessage>> start,
      Runnable onEarlyStop) {
    return Behaviors.setup(
        context -> {
          context.pipeToSelf(
              contents,
              (loaded, error) ->
                  error == null
                      ? new AgentEvent.StoreLoaded(loaded)
                      : new AgentEvent.StoreLoadFailed(error));
          return Behaviors.withStash(
              STASH_CAPACITY,
              stash ->
                  Behaviors.withTimers(
                      timers ->
                          waiting(stash, loaded -> start.apply(loaded, timers), onEarlyStop)));
        });
  }

  private static Behavior<AgentMessage> waiting(
      StashBuffer<AgentMessage> stash,
      Function<TaskStore.Contents, Behavior<AgentMessage>> start,
      Runnable onEarlyStop) {
    return Behaviors.receive(AgentMessage.class)
        .onMessage(AgentEvent.StoreLoaded.class, it -> stash.unstashAll(start.apply(it.contents())))
        .onMessage(
            AgentEvent.StoreLoadFailed.class,
            it -> {
              throw new IllegalStateException("the agent's tasks cannot be read", it.error());
            })
        .onSignal(
            PostStop.class,
            _ -> {
              onEarlyStop.run();
              return Behaviors.same();
            })
        .onAnyMessage(
            message -> {
              stash.stash(message);
              return Behaviors.same();
            })
        .build();
  }
}
