package io.skep.entity;

import io.skep.model.Meta;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The messages that an entity's actor receives; they never leave the leader's JVM.
 *
 * @param <C> the entity's commands
 */
public sealed interface EntityMessage<C> {
  /** A command with its metadata; answered by {@link Decided} with the same number. */
  record Order<C>(long number, C command, Meta meta, ActorRef<Decided> replyTo)
      implements EntityMessage<C> {}

  /** Stops the actor; its state stays in the journal. */
  record Passivate<C>() implements EntityMessage<C> {}

  /** Sent by the actor to itself when its {@link KnownState} has been read. */
  record Resume<C>() implements EntityMessage<C> {}

  /** The reply to the {@link Order} with this number. */
  record Decided(long number, CommandResult outcome) {}
}
