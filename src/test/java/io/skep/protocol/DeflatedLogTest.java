package io.skep.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

final class DeflatedLogTest {
  private final List<String> read = new ArrayList<>();
  private final LogProtocol.Reader reader =
      new LogProtocol.Reader(line -> read.add(new String(line.data(), UTF_8)));

  private static ByteString line(byte[] data) {
    return LogProtocol.line(new LogLine(LogLine.Stream.STDOUT, Instant.EPOCH, data));
  }

  private static ByteString asOnePiece(ByteString content) throws IOException {
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(data)) {
      out.write(content.toArray());
    }
    ByteBuffer piece = ByteBuffer.allocate(17 + data.size()).put((byte) 4).position(13);
    return ByteString.fromArray(piece.putInt(data.size()).put(data.toByteArray()).array());
  }

  @Test
  void manyLinesArriveWholeInFewerBytes() {
    List<String> lines = IntStream.range(0, 1_000).mapToObj(each -> "GET /" + each).toList();
    ByteString plain =
        lines.stream()
            .map(each -> line(each.getBytes(UTF_8)))
            .reduce(ByteString::concat)
            .orElseThrow()
            .concat(LogProtocol.end(null));

    ByteString sent = LogProtocol.deflate(plain);
    reader.read(sent.take(100));
    reader.read(sent.drop(100));

    assertThat(sent.size()).isLessThan(plain.size() / 3);
    assertThat(read).isEqualTo(lines);
    assertThat(reader.hasEnded()).isTrue();
  }

  @Test
  void whatIsSmallOrHugeOrRandomStaysAsItIs() {
    byte[] random = new byte[20_000];
    new Random(1).nextBytes(random);

    for (byte[] data : List.of(new byte[1_000], new byte[1 << 20], random)) {
      assertThat(LogProtocol.deflate(line(data)).toArray()).isEqualTo(line(data).toArray());
    }
  }

  @Test
  void aPieceThatIsHugeOrNestedOrCutIsRefused() throws IOException {
    ByteString one = line(new byte[10]);

    for (ByteString content : List.of(line(new byte[1 << 20]), asOnePiece(one), one.take(20))) {
      ByteString sent = asOnePiece(content);
      assertThatThrownBy(() -> new LogProtocol.Reader(_ -> {}).read(sent))
          .isInstanceOf(FrameException.class);
    }
  }
}
