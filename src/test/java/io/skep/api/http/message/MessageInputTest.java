package io.skep.api.http.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageInputTest {

  private static final String CHUNKS =
      "5\r\nhello\r\n1a;name=value\r\nabcdefghijklmnopqrstuvwxyz\r\n0\r\nTrailer: x\r\n\r\n";

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 7, 11, 64, 4096})
  void aChunkedBodyEndsAtTheSamePlaceHoweverItIsCut(int piece) throws IOException {
    MessageInput input = new MessageInput(Bytes.of(CHUNKS + "GET / HTTP/1.1\r\n\r\n", piece));
    Bytes.Collected raw = new Bytes.Collected();
    input.copyBody(new BodyFraming.Chunked(), raw);
    assertThat(raw.text()).isEqualTo(CHUNKS);
    assertThat(input.readRequestHead().method()).isEqualTo("GET");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 7, 11, 64, 4096})
  void decodingAChunkedBodyLeavesItsDataOnly(int piece) throws IOException {
    Bytes.Collected data = new Bytes.Collected();
    new MessageInput(Bytes.of(CHUNKS, piece)).decodeBody(new BodyFraming.Chunked(), data);
    assertThat(data.text()).isEqualTo("helloabcdefghijklmnopqrstuvwxyz");
  }

  @ParameterizedTest
  @ValueSource(strings = {"x\r\n", "\r\n", "-1\r\n", "fffffffffffffffff\r\n", "5 5\r\nhello!!"})
  void aMalformedChunkIsRefusedOrCut(String chunk) {
    MessageInput input = new MessageInput(Bytes.of(chunk, 4096));
    assertThatThrownBy(() -> input.copyBody(new BodyFraming.Chunked(), nothing -> {}))
        .isInstanceOf(IOException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 1~x~0~~|\"1\" (expected: a semicolon or CRLF after the chunk length)",
        "1~xyz~0~~|\"y\" (expected: CRLF after the data of a chunk)",
        "0~GET / HTTP/1.1~~|\" \" (expected: the name of a trailer, and a colon)"
      })
  void aChunkThatReadersCouldEndElsewhereIsRefused(String lines, String words) {
    MessageInput input = new MessageInput(Bytes.of(lines.replace("~", "\r\n"), 4096));
    assertThatThrownBy(() -> input.copyBody(new BodyFraming.Chunked(), nothing -> {}))
        .hasMessage("malformed chunked encoding: " + words);
  }

  @Test
  void theNumberOfHeadersAndOfTrailersIsLimited() throws IOException {
    String most = "a: b\r\n".repeat(MessageInput.MAX_HEADERS);
    MessageInput input = new MessageInput(Bytes.of("GET / HTTP/1.1\r\n" + most + "\r\n", 4096));
    assertThat(input.readRequestHead().headers().all()).hasSize(1_000);

    String more = most + "a: b\r\n\r\n";
    assertThatThrownBy(
            new MessageInput(Bytes.of("GET / HTTP/1.1\r\n" + more, 4096))::readRequestHead)
        .hasMessage("a head has more than 1000 headers");
    MessageInput body = new MessageInput(Bytes.of("0\r\n" + more, 4096));
    assertThatThrownBy(() -> body.copyBody(new BodyFraming.Chunked(), nothing -> {}))
        .hasMessage("a chunked body has more than 1000 trailers");
  }

  @Test
  void noPartOfAWrittenHeadEndsALine() {
    RequestHead head = new RequestHead("GET", "/", "HTTP/1.1", Headers.NONE.with("A", "b\r\nC: d"));

    assertThat(head.bytes()).asString(UTF_8).isEqualTo("GET / HTTP/1.1\r\nA: b  C: d\r\n\r\n");
    assertThatThrownBy(head.withTarget("/a\r\nC:d")::bytes)
        .hasMessageContaining("expected: no control characters");
  }

  @Test
  void theLibraryOfTheFuzzTargetsReadsTheirSeeds() throws IOException {
    for (boolean ofRequests : new boolean[] {true, false}) {
      MessageTarget target = ofRequests ? MessageTarget.requests() : MessageTarget.responses();
      for (byte[] seed : target.seeds()) {
        String text = new String(seed, UTF_8);
        assertThat(LibraryFraming.first(text, ofRequests))
            .contains(target.read(text, 5).orElseThrow().reading());
      }
    }
  }

  @Test
  void aBodyOfALengthEndsThere() throws IOException {
    MessageInput input = new MessageInput(Bytes.of("hello world", 3));
    Bytes.Collected hello = new Bytes.Collected();
    input.copyBody(new BodyFraming.Length(5), hello);
    Bytes.Collected rest = new Bytes.Collected();
    input.copyUntilEnd(rest);
    assertThat(hello.text()).isEqualTo("hello");
    assertThat(rest.text()).isEqualTo(" world");
  }

  @Test
  void aBodyThatStopsShortIsAnError() {
    MessageInput input = new MessageInput(Bytes.of("hell", 100));
    assertThatThrownBy(() -> input.copyBody(new BodyFraming.Length(5), nothing -> {}))
        .isInstanceOf(EOFException.class);
  }

  @Test
  void aHeadIsRenderedAsItWasRead() throws IOException {
    String head = "HTTP/1.1 200 OK\r\nX-Docker: a, b\r\nx-docker: c\r\nEmpty: \r\n\r\n";
    ResponseHead read = new MessageInput(Bytes.of(head, 7)).readResponseHead();
    assertThat(new String(read.bytes(), java.nio.charset.StandardCharsets.ISO_8859_1))
        .isEqualTo(head);
    assertThat(read.headers().values("X-DOCKER")).containsExactly("a, b", "c");
  }

  @Test
  void aHeadBeyondAMebibyteIsRefused() {
    String head = "GET / HTTP/1.1\r\nX: " + "a".repeat(MessageInput.MAX_HEAD_BYTES) + "\r\n\r\n";
    assertThatThrownBy(() -> new MessageInput(Bytes.of(head, 4096)).readRequestHead())
        .isInstanceOf(MalformedMessageException.class)
        .hasMessageContaining("1048576");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GARBAGE\r\n\r\n",
        "GET / HTTP/2\r\n\r\n",
        "GET /a b HTTP/1.1\r\n\r\n",
        "GET / HTTP/1.1\r\nno colon\r\n\r\n",
        "GET / HTTP/1.1\r\nA: b\r\n folded\r\n\r\n",
        "GET / HTTP/1.1\r\nA : b\r\n\r\n",
        "GET / HTTP/1.1\r\nA: b\r\n\tContent-Length: 1\r\n\r\n",
        "GET / HTTP/1.1\r\nA: b\rContent-Length: 1\r\n\r\n",
        "GET / HTTP/1.1\r\nContent-Length\t: 1\r\n\r\n",
        "GET /\ta HTTP/1.1\r\n\r\n"
      })
  void aMalformedHeadIsRefused(String head) {
    assertThatThrownBy(() -> new MessageInput(Bytes.of(head, 4096)).readRequestHead())
        .isInstanceOf(MalformedMessageException.class);
  }
}
