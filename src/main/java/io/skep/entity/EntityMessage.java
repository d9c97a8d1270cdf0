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

  /** The entity's message to itself that its {@link KnownState} has been read. */
  record Resume<C>() implements EntityMessage<C> {}

  /** The answer to the order of this number. */
  record Decided(long number, CommandResult outcome) {}
}
