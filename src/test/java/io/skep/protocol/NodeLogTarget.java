package io.skep.protocol;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;

import io.skep.api.json.GoTime;
import io.skep.fuzz.FuzzTarget;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/** Decodes the log that a node sends to a manager. */
public final class NodeLogTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    Instant time = Instant.ofEpochSecond(1_700_000_000, 5);
    ByteString out = LogProtocol.line(new LogLine(LogLine.Stream.STDOUT, time, new byte[] {'a'}));
    ByteString err = LogProtocol.line(new LogLine(LogLine.Stream.STDERR, time, new byte[40]));
    return List.of(
        out.concat(LogProtocol.keepalive()).concat(err).concat(LogProtocol.end(null)).toArray(),
        out.concat(LogProtocol.end("the engine is gone")).toArray());
  }

  @Override
  public List<String> words() {
    return List.of("\1", "\2", "\3", "\0\0\0\0", "\0\100\0\0");
  }

  @Override
  public boolean accepts(byte[] input) {
    Optional<ByteString> whole = rewritten(input, Integer.MAX_VALUE);
    requireEqual(
        rewritten(input, 3 + input.length % 29), whole, "the size of packets does not matter");
    whole.ifPresent(
        written ->
            requireEqual(
                rewritten(written.toArray(), Integer.MAX_VALUE),
                whole,
                "a written log reads the same"));
    return whole.isPresent();
  }

  private static Optional<ByteString> rewritten(byte[] input, int packet) {
    ByteStringBuilder written = ByteString.createBuilder();
    LogProtocol.Reader reader =
        new LogProtocol.Reader(
            line -> {
              require(
                  GoTime.formatFixed(line.time()).endsWith("Z"), "a client can be told the time");
              written.append(LogProtocol.line(line));
            });
    try {
      for (int at = 0; at < input.length; ) {
        int length = Math.min(packet, input.length - at);
        reader.read(ByteString.fromArray(input, at, length));
        at += length;
      }
    } catch (FrameException refused) {
      return Optional.empty();
    }
    if (reader.hasEnded()) {
      written.append(LogProtocol.end(reader.error()));
    }
    return Optional.of(written.result());
  }
}
