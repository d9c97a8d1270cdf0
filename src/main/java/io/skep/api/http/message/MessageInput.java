package io.skep.api.http.message;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads a connection's HTTP/1 messages in turn. A head is a start line with its headers. */
public final class MessageInput {

  /** The same limit as in Go's HTTP server. */
  public static final int MAX_HEAD_BYTES = 1 << 20;

  /** Each header has a memory overhead beyond its bytes, so their number has a limit too. */
  static final int MAX_HEADERS = 1_000;

  private static final int INITIAL_BUFFER_BYTES = 2 * 1024;
  private static final int BUFFER_BYTES = 32 * 1024;

  private final Duplex source;
  private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BUFFER_BYTES).flip();

  /** Reads from this connection, which must not be read by anything else. */
  public MessageInput(Duplex source) {
    this.source = source;
  }

  /** Blocks until there is data; returns false at the end of the peer's stream. */
  public boolean awaitBytes() throws IOException {
    return buffer.hasRemaining() || fill();
  }

  private boolean fill() throws IOException {
    if (buffer.limit() == INITIAL_BUFFER_BYTES && buffer.capacity() < BUFFER_BYTES) {
      buffer = ByteBuffer.allocate(BUFFER_BYTES);
    }
    buffer.clear();
    int read;
    try {
      read = source.read(buffer);
    } finally {
      buffer.flip();
    }
    return read >= 0;
  }

  public RequestHead readRequestHead() throws IOException {
    return RequestHead.parse(readLines());
  }

  public ResponseHead readResponseHead() throws IOException {
    return ResponseHead.parse(readLines());
  }

  private List<String> readLines() throws IOException {
    List<String> lines = new ArrayList<>();
    ByteArrayOutputStream line = new ByteArrayOutputStream(128);
    int left = MAX_HEAD_BYTES;
    while (true) {
      if (!awaitBytes()) {
        throw new EOFException("the connection ended inside a head");
      }
      byte next = buffer.get();
      if (--left < 0) {
        throw new MalformedMessageException("a head is longer than " + MAX_HEAD_BYTES + " bytes");
      }
      if (next != '\n') {
        line.write(next);
        continue;
      }
      String text = line.toString(StandardCharsets.ISO_8859_1);
      line.reset();
      text = text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
      if (!text.isEmpty()) {
        if (lines.size() > MAX_HEADERS) {
          throw new MalformedMessageException("a head has more than " + MAX_HEADERS + " headers");
        }
        lines.add(text);
      } else if (!lines.isEmpty()) {
        return lines;
      }
    }
  }

  /** Copies a body unchanged, forwarding bytes as soon as they arrive. */
  public void copyBody(BodyFraming framing, ByteOutput to) throws IOException {
    switch (framing) {
      case BodyFraming.Length(long bytes) -> copyLength(bytes, to);
      case BodyFraming.Chunked() -> copyChunks(to, nothing -> {});
      case BodyFraming.UntilClose() -> copyUntilEnd(to);
    }
  }

  /** Copies a body unchanged to {@code to}; its decoded contents go to {@code contents} first. */
  public void copyBody(BodyFraming framing, ByteOutput to, ByteOutput contents) throws IOException {
    if (framing instanceof BodyFraming.Chunked) {
      copyChunks(to, contents);
    } else {
      copyBody(
          framing,
          slice -> {
            contents.write(slice.duplicate());
            to.write(slice);
          });
    }
  }

  /** Copies the contents of a body, without the size lines of its chunks. */
  public void decodeBody(BodyFraming framing, ByteOutput to) throws IOException {
    switch (framing) {
      case BodyFraming.Length(long bytes) -> copyLength(bytes, to);
      case BodyFraming.Chunked() -> copyChunks(raw -> {}, to);
      case BodyFraming.UntilClose() -> copyUntilEnd(to);
    }
  }

  public void copyUntilEnd(ByteOutput to) throws IOException {
    while (awaitBytes()) {
      copyBuffered(buffer.remaining(), to);
    }
  }

  private void copyLength(long length, ByteOutput to) throws IOException {
    long left = length;
    while (left > 0) {
      requireBytes();
      int taken = (int) Math.min(left, buffer.remaining());
      copyBuffered(taken, to);
      left -= taken;
    }
  }

  private void copyChunks(ByteOutput raw, ByteOutput data) throws IOException {
    ChunkScanner scanner = new ChunkScanner();
    while (!scanner.isDone()) {
      requireBytes();
      int start = buffer.position();
      scanner.advance(buffer, data);
      int taken = buffer.position() - start;
      buffer.position(start);
      copyBuffered(taken, raw);
    }
  }

  private void copyBuffered(int length, ByteOutput to) throws IOException {
    ByteBuffer slice = buffer.slice(buffer.position(), length);
    buffer.position(buffer.position() + length);
    to.write(slice);
  }

  private void requireBytes() throws IOException {
    if (!awaitBytes()) {
      throw new EOFException("the connection ended inside a body");
    }
  }

  /** Waits for data and returns the buffer to consume it from; empty at end of stream. */
  public Optional<ByteBuffer> readSome() throws IOException {
    return awaitBytes() ? Optional.of(buffer) : Optional.empty();
  }
}
