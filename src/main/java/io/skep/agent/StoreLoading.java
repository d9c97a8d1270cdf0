package io.skep.agent;

import io.skep.protocol.AgentMessage;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** The agent actor's initial behavior, which stashes all messages until its local store is read. */
final class StoreLoading {
  private static final int STASH = 10_000;

  private StoreLoading() {}

  /** Continues with {@code start} once the store is read; fails if it cannot be read. */
  static Behavior<AgentMessage> then(
      CompletionStage<TaskStore.Contents> contents,
      BiFunction<TaskStore.Contents, TimerScheduler<AgentMessage>, Behavior<AgentMessage>> start,
      Runnable stopped) {
    return Behaviors.setup(
        context -> {
          context.pipeToSelf(
              contents,
              (read, why) ->
                  why == null ? new AgentEvent.Loaded(read) : new AgentEvent.Unloadable(why));
          return Behaviors.withStash(
              STASH,
              stash ->
                  Behaviors.withTimers(
                      timers -> waiting(stash, read -> start.apply(read, timers), stopped)));
        });
  }

  private static Behavior<AgentMessage> waiting(
      StashBuffer<AgentMessage> stash,
      Function<TaskStore.Contents, Behavior<AgentMessage>> start,
      Runnable stopped) {
    return Behaviors.receive(AgentMessage.class)
        .onMessage(AgentEvent.Loaded.class, it -> stash.unstashAll(start.apply(it.contents())))
        .onMessage(
            AgentEvent.Unloadable.class,
            it -> {
              throw new IllegalStateException("the agent's tasks cannot be read", it.why());
            })
        .onSignal(
            PostStop.class,
            _ -> {
              stopped.run();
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
