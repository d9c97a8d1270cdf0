package io.skep.protocol;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The actor at one end of a session between a manager and an agent.
 *
 * @param start creates the actor, given the sink for its outgoing frames
 * @param wrap converts a connection event into a message of the actor
 */
public record SessionActor<M>(
    Function<FrameStream.Out, CompletionStage<ActorRef<M>>> start,
    Function<FrameStream.Event, M> wrap) {}
