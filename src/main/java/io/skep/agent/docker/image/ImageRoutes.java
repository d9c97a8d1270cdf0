package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/** The calls to an engine that {@link DockerExchange} needs. They block. */
public interface ImageRoutes {
  /** Gets an object that may not exist. */
  Optional<JsonNode> find(String path);

  /** Lists images or containers. */
  JsonNode list(String path, String filters);

  /** Opens a response; the caller closes it. */
  InputStream get(String path);

  void tag(String id, String repository, String tag);

  /** Removes an image without force. */
  void remove(String id);

  /** Opens a connection for a request of the caller's own. */
  SocketChannel connect() throws IOException;

  /** Returns the path of a route with the API's version. */
  String versioned(String path);
}
