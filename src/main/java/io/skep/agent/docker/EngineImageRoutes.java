package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.docker.image.EngineImageApi;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Optional;

/** Makes the Docker Engine API calls that transfers of images between nodes need. */
record EngineImageRoutes(EngineApi api) implements EngineImageApi {
  @Override
  public Optional<JsonNode> find(String path) {
    return api.find(path);
  }

  @Override
  public JsonNode list(String path, String filters) {
    return api.get(path, QueryString.of("filters", filters));
  }

  @Override
  public InputStream get(String path) {
    Response response = api.stream(Method.GET, path, QueryString.NONE, Map.of());
    return new FilterInputStream(response.getBody()) {
      @Override
      public void close() {
        response.close();
      }
    };
  }

  @Override
  public void tag(String id, String repository, String tag) {
    api.post("/images/" + id + "/tag", QueryString.of("repo", repository).and("tag", tag), null);
  }

  @Override
  public void remove(String id) {
    api.delete("/images/" + id, QueryString.of("noprune", 1));
  }

  @Override
  public SocketChannel connect() throws IOException {
    return api.connect();
  }

  @Override
  public String withVersionPrefix(String path) {
    return "/v" + api.version() + path;
  }
}
