package io.skep.api.http;

import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.Bytes;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.ResponseHead;
import io.skep.api.http.message.SocketDuplex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A client that sends exactly the given bytes. */
public final class RawClient implements AutoCloseable {

  private final SocketDuplex socket;
  private final MessageInput input;

  private RawClient(SocketDuplex socket) {
    this.socket = socket;
    this.input = new MessageInput(socket);
  }

  public static RawClient connect(ListenAddress address) throws IOException {
    return new RawClient(SocketDuplex.connect(address.socketAddress()));
  }

  /** A response with its whole body, with chunks decoded. */
  public record Answer(ResponseHead head, String body) {
    public int status() {
      return head.status();
    }

    public String header(String name) {
      return head.headers().value(name).orElse("");
    }
  }

  public RawClient send(String text) throws IOException {
    socket.write(text.getBytes(StandardCharsets.ISO_8859_1));
    return this;
  }

  /** Sends a request without a body. */
  public RawClient request(String method, String target) throws IOException {
    return send(method + " " + target + " HTTP/1.1\r\nHost: docker\r\n\r\n");
  }

  public Answer get(String target) throws IOException {
    return request("GET", target).answer("GET");
  }

  /** Sends a request with a body of JSON, and reads the answer. */
  public Answer ask(String method, String target, String body) throws IOException {
    send(
        "%s %s HTTP/1.1\r\nHost: d\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(method, target, body.length(), body));
    return answer(method);
  }

  public ResponseHead head() throws IOException {
    return input.readResponseHead();
  }

  public Answer answer(String method) throws IOException {
    ResponseHead head = input.readResponseHead();
    Bytes.Collected body = new Bytes.Collected();
    input.decodeBody(BodyFraming.of(method, head), body);
    return new Answer(head, body.text());
  }

  /** Reads exactly this many bytes. */
  public String read(int length) throws IOException {
    Bytes.Collected text = new Bytes.Collected();
    input.copyBody(new BodyFraming.Length(length), text);
    return text.text();
  }

  /** Reads until the server closes the connection. */
  public String rest() throws IOException {
    Bytes.Collected text = new Bytes.Collected();
    input.copyUntilEnd(text);
    return text.text();
  }

  public void write(byte[] bytes) throws IOException {
    socket.write(ByteBuffer.wrap(bytes));
  }

  public void shutdownOutput() throws IOException {
    socket.shutdownOutput();
  }

  @Override
  public void close() {
    socket.close();
  }
}
