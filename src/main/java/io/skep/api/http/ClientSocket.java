package io.skep.api.http;

import java.io.IOException;
import java.nio.file.Path;

/** A unix socket that only one client can reach, so that all its connections are that client's. */
public final class ClientSocket implements AutoCloseable {
  private final Listener listener;
  private final ApiPeer client;

  /** Creates the socket's file. Connections wait until {@link #serveWith} is called. */
  public ClientSocket(Path path, ApiPeer client) throws IOException {
    this.listener = Listener.open(new ListenAddress.Unix(path));
    this.client = client;
  }

  /** Passes all connections to this server. */
  public void serveWith(ApiServer server) {
    listener.start(
        accepted ->
            server.serve(new Listener.Accepted(accepted.duplex(), client.principal()), client));
  }

  /** Stops listening but leaves the socket file, because the engine may be about to mount it. */
  @Override
  public void close() {
    listener.stop();
  }
}
