package io.skep.protocol;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.StreamSubscriptionTimeoutTerminationMode;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.typed.javadsl.ActorSink;

/**
 * Runs a manager-agent session over a WebSocket by connecting it to an actor. The actor receives
 * one frame at a time, and the next when it has acknowledged the last. Frames that it sends go to a
 * bounded queue; the session ends if the queue is full.
 */
public final class FrameStream {
  /**
   * How long a WebSocket waits for its actor to start. Generous, because a busy manager that timed
   * out would waste the handshake and have to repeat it.
   */
  public static final Duration OPEN_TIMEOUT = Duration.ofMinutes(1);

  static final int SEND_QUEUE_SIZE = 4096;

  private FrameStream() {}

  public interface Sender {
    /** Sends a frame; returns false if the session has ended or the queue is full. */
    boolean send(Frame frame);

    /** Ends the session after the queued frames are sent. */
    void end();
  }

  /** An event of the connection. The actor acknowledges it by running {@code done}. */
  public sealed interface Event {
    record Opened(Runnable done) implements Event {}

    record Received(Frame frame, Runnable done) implements Event {}

    record Closed(String why) implements Event {}
  }

  private enum Ack {
    ACK
  }

  public static <M> Flow<Message, Message, NotUsed> webSocketFlow(SessionActor<M> actor) {
    return Flow.<Message, Message, NotUsed>fromMaterializer(
            (materializer, attributes) -> connect(actor.start(), actor.wrap(), materializer))
        .mapMaterializedValue(used -> NotUsed.getInstance());
  }

  /** Starts the actor with a queue for its frames; {@code wrap} makes events its messages. */
  private static <M> Flow<Message, Message, NotUsed> connect(
      Function<Sender, CompletionStage<ActorRef<M>>> startActor,
      Function<Event, M> wrap,
      Materializer materializer) {
    var queue =
        Source.<Frame>queue(SEND_QUEUE_SIZE)
            .toMat(Sink.asPublisher(AsPublisher.WITHOUT_FANOUT), Keep.both())
            .withAttributes(
                ActorAttributes.streamSubscriptionTimeout(
                    OPEN_TIMEOUT.multipliedBy(2),
                    StreamSubscriptionTimeoutTerminationMode.cancel()))
            .run(materializer);
    Sender frames = new QueueSender(queue.first());
    Source<Message, NotUsed> out =
        Source.fromPublisher(queue.second())
            .map(frame -> TextMessage.create(FrameCodec.encode(frame)));
    CompletionStage<Flow<Message, Message, NotUsed>> duplex =
        startActor
            .apply(frames)
            .thenApply(
                ref -> Flow.fromSinkAndSourceCoupled(inboundSink(ref, wrap, materializer), out));
    duplex.whenComplete(
        (flow, failure) -> {
          if (failure != null) {
            frames.end();
          }
        });
    return Flow.completionStageFlow(duplex).mapMaterializedValue(used -> NotUsed.getInstance());
  }

  private static <M> Sink<Message, NotUsed> inboundSink(
      ActorRef<M> actor, Function<Event, M> wrap, Materializer materializer) {
    Sink<Frame, NotUsed> sink =
        ActorSink.actorRefWithBackpressure(
            actor,
            (done, frame) -> wrap.apply(new Event.Received(frame, () -> done.tell(Ack.ACK))),
            done -> wrap.apply(new Event.Opened(() -> done.tell(Ack.ACK))),
            Ack.ACK,
            wrap.apply(new Event.Closed("closed by the other end")),
            why -> wrap.apply(new Event.Closed(String.valueOf(why.getMessage()))));
    return Flow.<Message>create()
        .mapAsync(1, message -> text(message, materializer))
        .map(FrameCodec::decode)
        .filter(Optional::isPresent)
        .map(Optional::get)
        .to(sink);
  }

  /** Returns the text of a message. A binary one becomes a frame of unknown type, to be ignored. */
  private static CompletionStage<String> text(Message message, Materializer materializer) {
    if (!message.isText()) {
      message.asBinaryMessage().getStreamedData().runWith(Sink.ignore(), materializer);
      return CompletableFuture.completedFuture("{\"t\":\"binary\"}");
    }
    TextMessage text = message.asTextMessage();
    return text.isStrict()
        ? CompletableFuture.completedFuture(text.getStrictText())
        : text.getStreamedText()
            .runFold(new StringBuilder(), FrameStream::append, materializer)
            .thenApply(StringBuilder::toString);
  }

  private static StringBuilder append(StringBuilder all, String chunk) {
    if (all.length() + chunk.length() > FrameCodec.MAX_FRAME_CHARS) {
      throw new FrameException(
          "frame too large: more than " + FrameCodec.MAX_FRAME_CHARS + " characters");
    }
    return all.append(chunk);
  }

  private record QueueSender(BoundedSourceQueue<Frame> queue) implements Sender {
    @Override
    public boolean send(Frame frame) {
      return queue.offer(frame).isEnqueued();
    }

    @Override
    public void end() {
      try {
        queue.complete();
      } catch (IllegalStateException ended) {
        // The other side closed first; checking beforehand would be a race.
      }
    }
  }
}
