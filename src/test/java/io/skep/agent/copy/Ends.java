package io.skep.agent.copy;

import io.skep.agent.transfer.Link;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Runs the two ends of a transfer in this process. */
public final class Ends {
  /** One of them. */
  public interface End {
    void run(Link link) throws IOException;
  }

  /** The bytes that have gone to the receiver, and those that have come back. */
  public record Traffic(long sent, long answered) {}

  private record PipeLink(InputStream in, OutputStream out) implements Link {
    @Override
    public void progress(long done, long total) {}
  }

  private Ends() {}

  /** Throws the failure of the end that has failed first. */
  public static Traffic run(End sender, End receiver) throws IOException {
    return run(sender, receiver, Long.MAX_VALUE);
  }

  /** Breaks the link when the sender has written so many bytes. */
  public static Traffic run(End sender, End receiver, long breaksAfter) throws IOException {
    Pipe there = Pipe.open();
    Pipe back = Pipe.open();
    AtomicReference<IOException> failure = new AtomicReference<>();
    CompletableFuture<Long> answered =
        CompletableFuture.supplyAsync(
            () -> run(receiver, there, back, Long.MAX_VALUE, failure), Thread.ofPlatform()::start);
    Traffic traffic = new Traffic(run(sender, back, there, breaksAfter, failure), answered.join());
    if (failure.get() != null) {
      throw failure.get();
    }
    return traffic;
  }

  private static long run(
      End end, Pipe from, Pipe to, long breaksAfter, AtomicReference<IOException> failure) {
    AtomicLong written = new AtomicLong();
    OutputStream counted =
        new OutputStream() {
          @Override
          public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            int part = (int) Math.min(length, breaksAfter - written.get());
            written.addAndGet(to.sink().write(ByteBuffer.wrap(bytes, offset, part)));
            if (part < length) {
              throw new IOException("the link is broken");
            }
          }
        };
    try (var source = from.source();
        var _ = to.sink()) {
      try {
        InputStream in = new BufferedInputStream(Channels.newInputStream(source));
        end.run(new PipeLink(in, new BufferedOutputStream(counted)));
      } catch (IOException e) {
        failure.compareAndSet(null, e);
      }
    } catch (IOException e) {
      failure.compareAndSet(null, e);
    }
    return written.get();
  }
}
