package io.skep.entity;

import io.skep.model.Meta;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The messages for the actor of an event-sourced entity, whose commands have the type {@code C}.
 * They never leave the leader's JVM.
 */
public sealed interface EntityMessage<C> {
  /** A command with its metadata; answered by {@link Decided} with the same number. */
  record Envelope<C>(long number, C command, Meta meta, ActorRef<Decided> replyTo)
      implements EntityMessage<C> {}

  /** Stops the actor; its state stays in the journal. */
  record Passivate<C>() implements EntityMessage<C> {}

  /** Sent by the actor to itself when its state was read from {@link KnownState}, not replayed. */
  record Resume<C>() implements EntityMessage<C> {}

  /** The reply to the {@link Envelope} with this number. */
  record Decided(long number, CommandResult outcome) {}
}
