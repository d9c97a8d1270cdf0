package io.skep.cli.client;

import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;
import org.apache.hc.core5.http.message.MessageSupport;

/**
 * A minimal HTTP client that opens a new unix socket connection for each request. A full client
 * would load the system's certificates and the public suffix list, which takes a third of a
 * command's run time.
 */
final class UnixSocketClient implements DockerHttpClient {
  private final String path;
  private final Set<SocketResponse> openResponses = ConcurrentHashMap.newKeySet();

  UnixSocketClient(String path) {
    this.path = path;
  }

  @Override
  public Response execute(Request request) {
    ClassicHttpRequest httpRequest =
        new BasicClassicHttpRequest(
            request.method(), (HttpHost) null, URI.create(request.path()).toASCIIString());
    httpRequest.addHeader("Host", "localhost");
    request.headers().forEach(httpRequest::addHeader);
    byte[] body = Objects.requireNonNullElse(request.bodyBytes(), new byte[0]);
    if (body.length > 0 || !request.method().matches("GET|HEAD")) {
      httpRequest.addHeader("Content-Length", body.length);
      httpRequest.setEntity(new ByteArrayEntity(body, null));
    }
    try {
      SocketResponse response =
          new SocketResponse(SocketChannel.open(UnixDomainSocketAddress.of(path)));
      openResponses.add(response);
      response.exchange(httpRequest);
      return response;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    openResponses.forEach(SocketResponse::close);
  }

  private final class SocketResponse implements Response {
    private final SocketChannel channel;
    private ClassicHttpResponse response = new BasicClassicHttpResponse(HttpStatus.SC_OK);
    private InputStream body = InputStream.nullInputStream();

    SocketResponse(SocketChannel channel) {
      this.channel = channel;
    }

    void exchange(ClassicHttpRequest request) throws IOException {
      try {
        DefaultBHttpClientConnection connection =
            new DefaultBHttpClientConnection(Http1Config.DEFAULT);
        connection.bind(new ChannelSocket(channel));
        send(connection, request);
        response = connection.receiveResponseHeader();
        if (response == null) {
          throw new NoHttpResponseException("the connection was closed without an answer");
        }
        if (MessageSupport.canResponseHaveBody(request.getMethod(), response)) {
          connection.receiveResponseEntity(response);
          body = response.getEntity().getContent();
        }
      } catch (IOException | HttpException e) {
        close();
        throw e instanceof IOException io ? io : new IOException(e.getMessage(), e);
      }
    }

    private void send(DefaultBHttpClientConnection connection, ClassicHttpRequest request)
        throws HttpException {
      try {
        connection.sendRequestHeader(request);
        connection.sendRequestEntity(request);
        connection.flush();
      } catch (IOException _) {
        // A daemon may reject a request before reading all of it; the response says why.
      }
    }

    @Override
    public int getStatusCode() {
      return response.getCode();
    }

    @Override
    public Map<String, List<String>> getHeaders() {
      Map<String, List<String>> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      for (Header header : response.getHeaders()) {
        all.computeIfAbsent(header.getName(), _ -> new ArrayList<>()).add(header.getValue());
      }
      return all;
    }

    /** Closing the stream closes the channel, because the library would drain an endless body. */
    @Override
    public InputStream getBody() {
      return new FilterInputStream(body) {
        @Override
        public void close() {
          SocketResponse.this.close();
        }
      };
    }

    @Override
    public void close() {
      openResponses.remove(this);
      try {
        channel.close();
      } catch (IOException _) {
        // The channel is no longer needed.
      }
    }
  }

  /** Adapts a channel to the {@link Socket} that Apache HttpCore requires. */
  private static final class ChannelSocket extends Socket {
    private final SocketChannel channel;

    ChannelSocket(SocketChannel channel) throws SocketException {
      super((SocketImpl) null);
      this.channel = channel;
    }

    @Override
    public InputStream getInputStream() {
      return Channels.newInputStream(channel);
    }

    @Override
    public OutputStream getOutputStream() {
      return Channels.newOutputStream(channel);
    }
  }
}
