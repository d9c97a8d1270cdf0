package io.skep.protocol;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The actor at one end of a session between a manager and an agent. {@code start} creates it, given
 * the sink for outgoing frames; {@code wrap} turns a connection event into its message.
 */
public record SessionActor<M>(
    Function<FrameStream.Sender, CompletionStage<ActorRef<M>>> start,
    Function<FrameStream.Event, M> wrap) {}
