package io.skep.protocol;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a manager's session with a node over a blocking {@link MessageChannel}: passes received
 * frames to an actor and writes the actor's frames. {@link FrameStream} does so over a WebSocket.
 */
public final class FrameChannel implements FrameStream.Sender {
  private static final Logger LOG = LoggerFactory.getLogger(FrameChannel.class);

  /** How many frames the actor may hold without acknowledging them. */
  private static final int MAX_UNACKED_FRAMES = 4;

  /** A Java char takes up to three bytes in UTF-8. */
  private static final int MAX_FRAME_BYTES = 3 * FrameCodec.MAX_FRAME_CHARS;

  /** Queued frames are written together, up to this size. */
  private static final int WRITE_BATCH_BYTES = 16 << 10;

  /** How long sending the last frames may take once the session has ended. */
  private static final long LINGER_SECONDS = 2;

  /**
   * The first 200 sessions get platform threads. Virtual threads wake more slowly, and wait while
   * others compute, which the short timeouts of a small swarm do not allow.
   */
  private static final Semaphore PLATFORM_PERMITS = new Semaphore(200);

  private static final Executor POOL =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("skep-session").factory());

  private final MessageChannel channel;
  private final Executor threads;
  private final Semaphore readPermits = new Semaphore(MAX_UNACKED_FRAMES);
  private final Queue<Frame> sendQueue = new ArrayDeque<>();
  private boolean writing;
  private volatile boolean ended;

  private FrameChannel(MessageChannel channel, Executor threads) {
    this.threads = threads;
    this.channel = channel;
  }

  /** Starts the actor, blocks until the session ends, and closes the channel. */
  public static <M> void run(MessageChannel channel, SessionActor<M> session) {
    boolean usePlatform = PLATFORM_PERMITS.tryAcquire();
    FrameChannel frames =
        new FrameChannel(channel, usePlatform ? POOL : Thread::startVirtualThread);
    try {
      ActorRef<M> actor = session.start().apply(frames).toCompletableFuture().join();
      String reason =
          CompletableFuture.supplyAsync(
                  () -> frames.read(event -> actor.tell(session.wrap().apply(event))),
                  usePlatform ? POOL : Runnable::run)
              .exceptionally(Throwable::toString)
              .join();
      actor.tell(session.wrap().apply(new FrameStream.Event.Closed(reason)));
    } catch (CompletionException | IllegalStateException e) {
      LOG.debug("the actor of a session did not start", e);
    } finally {
      PLATFORM_PERMITS.release(usePlatform ? 1 : 0);
      channel.close();
    }
  }

  /** Reads frames until the connection fails or closes, and returns the reason. */
  private String read(Consumer<FrameStream.Event> actor) {
    Runnable acknowledge = readPermits::release;
    try {
      while (true) {
        Optional<Frame> frame =
            FrameCodec.decode(new String(channel.read(MAX_FRAME_BYTES), StandardCharsets.UTF_8));
        if (frame.isPresent() && !ended) {
          readPermits.acquireUninterruptibly();
          actor.accept(new FrameStream.Event.Received(frame.get(), acknowledge));
        }
      }
    } catch (IOException | FrameException e) {
      return String.valueOf(e.getMessage());
    }
  }

  @Override
  public synchronized boolean send(Frame frame) {
    if (ended || sendQueue.size() >= FrameStream.SEND_QUEUE_SIZE) {
      return false;
    }
    sendQueue.add(frame);
    startWriting();
    return true;
  }

  @Override
  public synchronized void end() {
    if (!ended) {
      ended = true;
      readPermits.release();
      startWriting();
      CompletableFuture.delayedExecutor(LINGER_SECONDS, TimeUnit.SECONDS).execute(channel::close);
    }
  }

  private void startWriting() {
    if (!writing) {
      writing = true;
      threads.execute(this::write);
    }
  }

  private void write() {
    try {
      while (hasMore()) {
        channel.write(encodeBatch());
      }
    } catch (IOException e) {
      // The reader still gets the remaining frames, and then the same error.
      LOG.debug("cannot send a frame", e);
    } catch (FrameException e) {
      LOG.warn("a session ends: {}", e.getMessage());
      channel.close();
    }
  }

  private synchronized boolean hasMore() {
    writing = !sendQueue.isEmpty();
    if (!writing && ended) {
      channel.endOutput();
    }
    return writing;
  }

  private List<byte[]> encodeBatch() {
    List<byte[]> messages = new ArrayList<>();
    int bytes = 0;
    for (Frame frame = next(); frame != null; frame = bytes < WRITE_BATCH_BYTES ? next() : null) {
      messages.add(FrameCodec.encode(frame).getBytes(StandardCharsets.UTF_8));
      bytes += messages.getLast().length;
    }
    return messages;
  }

  private synchronized @Nullable Frame next() {
    return sendQueue.poll();
  }
}
