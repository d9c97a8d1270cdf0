package io.skep.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMessage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;

/**
 * Encodes HTTP requests and responses as messages of a channel, the length-prefixed protocol of
 * {@link ControlSocket}. A message has the method and target (or the status), the header count, the
 * header names and values, the content type and the body. Integers take four bytes; a string is its
 * length followed by its UTF-8 bytes.
 */
final class CallCodec {
  /** A larger request is sent over HTTP instead. */
  static final int MAX_REQUEST_BYTES = 1 << 20;

  private static final String JSON = "application/json";

  private CallCodec() {}

  static byte[] encode(HttpRequest request, HttpEntity.Strict body) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    put(out, request.method().value());
    put(out, request.getUri().toRelative().toString());
    return appendHeadersAndBody(out, request, body);
  }

  static byte[] encode(HttpResponse response, HttpEntity.Strict body) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    put(out, response.status().intValue());
    return appendHeadersAndBody(out, response, body);
  }

  private static byte[] appendHeadersAndBody(
      ByteArrayOutputStream out, HttpMessage head, HttpEntity.Strict body) {
    List<HttpHeader> headers = new ArrayList<>();
    head.getHeaders().forEach(headers::add);
    put(out, headers.size());
    for (HttpHeader header : headers) {
      put(out, header.name());
      put(out, header.value());
    }
    ContentType type = body.getContentType();
    put(out, type.equals(ContentTypes.NO_CONTENT_TYPE) ? "" : type.toString());
    out.writeBytes(body.getData().toArrayUnsafe());
    return out.toByteArray();
  }

  private static void put(ByteArrayOutputStream out, int number) {
    out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }

  private static void put(ByteArrayOutputStream out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    put(out, bytes.length);
    out.writeBytes(bytes);
  }

  static HttpRequest decodeRequest(byte[] message) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(message);
    try {
      return HttpRequest.create()
          .withMethod(HttpMethods.lookup(readString(in)).orElseThrow())
          .withUri(readString(in))
          .withHeaders(readHeaders(in))
          .withEntity(readBody(in));
    } catch (RuntimeException e) { // Pekko's model refuses values with exceptions of many types.
      throw new IOException("not a request: " + e, e);
    }
  }

  static HttpResponse decodeResponse(byte[] message) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(message);
    try {
      return HttpResponse.create()
          .withStatus(in.getInt())
          .withHeaders(readHeaders(in))
          .withEntity(readBody(in));
    } catch (RuntimeException e) {
      throw new IOException("not a response: " + e, e);
    }
  }

  private static List<HttpHeader> readHeaders(ByteBuffer in) {
    List<HttpHeader> headers = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      headers.add(RawHeader.create(readString(in), readString(in)));
    }
    return headers;
  }

  private static HttpEntity.Strict readBody(ByteBuffer in) {
    String name = readString(in);
    ContentType type =
        switch (name) {
          case "" -> ContentTypes.NO_CONTENT_TYPE;
          case JSON -> ContentTypes.APPLICATION_JSON;
          default -> ContentTypes.parse(name);
        };
    return HttpEntities.create(type, ByteString.fromByteBuffer(in));
  }

  private static String readString(ByteBuffer in) {
    int length = in.getInt();
    Objects.checkFromIndexSize(0, length, in.remaining());
    byte[] bytes = new byte[length];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
