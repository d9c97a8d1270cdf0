package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/** The blocking Docker Engine API calls that the transfer of images between nodes needs. */
public interface EngineImageApi {
  /** Gets an object; empty if it does not exist. */
  Optional<JsonNode> find(String path);

  /** Lists images or containers. */
  JsonNode list(String path, String filters);

  /** Opens a response body; the caller closes it. */
  InputStream get(String path);

  void tag(String id, String repository, String tag);

  /** Removes an image without force. */
  void remove(String id);

  /** Opens a raw connection, on which the caller writes its own HTTP request. */
  SocketChannel connect() throws IOException;

  String withVersionPrefix(String path);
}
