package io.skep.api.http.message;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skep.api.http.message.LibraryFraming.Reading;
import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Reads the messages of a connection. Skep decides on a request and forwards its body as it came,
 * so the engine must not find another request in it.
 */
public final class MessageTarget implements FuzzTarget {
  private static final String CHUNKS =
      "Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\nA;x=\"y\"\r\n0123456789\r\n0\r\nEnd: z\r\n\r\n";

  /** Enough to see that each message leaves the parser at the next. */
  private static final int MESSAGES = 3;

  private final boolean ofRequests;

  private MessageTarget(boolean ofRequests) {
    this.ofRequests = ofRequests;
  }

  /** The target for what clients send. */
  public static MessageTarget requests() {
    return new MessageTarget(true);
  }

  /** The target for what engines answer. */
  public static MessageTarget responses() {
    return new MessageTarget(false);
  }

  @Override
  public List<byte[]> seeds() {
    return ofRequests
        ? Inputs.of(
            "GET /_ping HTTP/1.1\r\nHost: docker\r\n\r\nHEAD /v1.41/info?a=b HTTP/1.0\n\n",
            "POST /a HTTP/1.1\r\nContent-Length: 5\r\n\r\nhelloGET /b HTTP/1.1\r\n\r\n",
            "POST /build HTTP/1.1\r\n" + CHUNKS + "GET /b HTTP/1.1\r\n\r\n",
            "PUT /a HTTP/1.1\r\ntransfer-encoding:Chunked\r\n\r\n1\r\n\n\r\n00\r\n\r\n")
        : Inputs.of(
            "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nOK",
            "HTTP/1.1 200 OK\r\n" + CHUNKS + "HTTP/1.1 204\r\n\r\n",
            "HTTP/1.1 304 Not Modified\r\nContent-Length: 5\r\n\r\nHTTP/1.0 200 OK\n\nthe rest",
            "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
  }

  @Override
  public List<String> words() {
    return List.of(
        "\r\n",
        "\r\n\r\n",
        "\r\n ",
        "\r\n\t",
        "\r\nContent-Length: 5",
        "\r\nContent-Length: 0",
        "\r\nTransfer-Encoding: chunked",
        "\r\nTransfer-Encoding: identity",
        "HTTP/1.0",
        "HTTP/1.1",
        "0\r\n\r\n",
        "1\r\nx\r\n",
        "a:\n",
        ":",
        ";",
        ",",
        "+",
        "0x",
        "\u000b",
        "\u001f",
        "\u00a0");
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    String rest = new String(input, ISO_8859_1);
    int count = 0;
    for (; count < MESSAGES; count++) {
      Optional<Read> whole = read(rest, Integer.MAX_VALUE);
      requireEqual(read(rest, 1 + input.length % 7), whole, "the size of packets does not matter");
      if (whole.isEmpty()) {
        break;
      }
      check(rest, whole.get());
      rest = rest.substring(whole.get().reading().end());
    }
    return count > 0;
  }

  private void check(String input, Read ours) throws IOException {
    Reading reading = ours.reading();
    LibraryFraming.first(input, ofRequests)
        .ifPresent(theirs -> requireEqual(reading, theirs, "HttpCore finds the same message"));
    StrictGrammar.check(input.substring(0, reading.end()), ours.hasBody());

    String forwarded = ours.forwarded();
    Reading same = new Reading(reading.start(), reading.body(), forwarded.length());
    requireEqual(
        read(forwarded, Integer.MAX_VALUE),
        Optional.of(new Read(same, forwarded, ours.hasBody())),
        "a forwarded message reads the same");
    LibraryFraming.first(forwarded, ofRequests)
        .ifPresent(theirs -> requireEqual(same, theirs, "HttpCore finds the forwarded message"));
  }

  /** What Skep finds in the first message of an input, and what it passes on. */
  record Read(Reading reading, String forwarded, boolean hasBody) {}

  private record Head(String start, byte[] bytes, BodyFraming framing, boolean hasBody) {}

  /** Reads the first message both as the proxy does and as a handler does; empty if refused. */
  Optional<Read> read(String text, int packet) throws IOException {
    try {
      MessageInput proxy = new MessageInput(Bytes.of(text, packet));
      Head head = head(proxy);
      Bytes.Collected forwarded = new Bytes.Collected();
      forwarded.write(head.bytes());
      proxy.copyBody(head.framing(), forwarded);
      int left = left(proxy);

      MessageInput handler = new MessageInput(Bytes.of(text, Integer.MAX_VALUE));
      Bytes.Collected body = new Bytes.Collected();
      handler.decodeBody(head(handler).framing(), body);
      requireEqual(left(handler), left, "copying and decoding end at the same byte");

      Reading reading = new Reading(head.start(), body.text(), text.length() - left);
      return Optional.of(new Read(reading, forwarded.text(), head.hasBody()));
    } catch (MalformedMessageException | EOFException refused) {
      String words = refused.getMessage();
      require(
          words.length() < 1_000 && words.chars().noneMatch(Character::isISOControl),
          "an error is one short line");
      return Optional.empty();
    }
  }

  private static int left(MessageInput input) throws IOException {
    int[] left = {0};
    input.copyUntilEnd(piece -> left[0] += piece.remaining());
    return left[0];
  }

  private Head head(MessageInput input) throws IOException {
    if (ofRequests) {
      RequestHead head = input.readRequestHead();
      return new Head(head.method(), head.bytes(), BodyFraming.of(head), true);
    }
    ResponseHead head = input.readResponseHead();
    int status = head.status();
    return new Head(
        Integer.toString(status),
        head.bytes(),
        BodyFraming.of("GET", head),
        status >= 200 && status != 204 && status != 304);
  }
}
