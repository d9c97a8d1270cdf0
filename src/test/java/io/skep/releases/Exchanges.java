package io.skep.releases;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Sends the requests of {@code requests.txt}, which explains their form, to any version. */
final class Exchanges implements AutoCloseable {
  /** A response. */
  record Answer(int status, String text) {
    /** The events of a stream count as an array, and any other text as a string. */
    JsonNode json() {
      if (text.startsWith("{") || text.startsWith("[")) {
        return LocalDaemon.json(text);
      }
      ArrayNode events = JsonNodeFactory.instance.arrayNode();
      text.lines()
          .filter(line -> line.startsWith("data:"))
          .forEach(line -> events.add(LocalDaemon.json(line.substring("data:".length()))));
      return events.isEmpty() ? JsonNodeFactory.instance.textNode(text) : events;
    }
  }

  private final DockerHttpClient client;
  private final Map<String, String> variables = new HashMap<>();

  Exchanges(String host) {
    this.client =
        new ApacheDockerHttpClient.Builder()
            .dockerHost(URI.create(host))
            .responseTimeout(Wait.TIMEOUT)
            .build();
  }

  /** Sends a request. One that changes nothing is repeated until its answer is as expected. */
  Answer run(String line, Consumer<Answer> expected) {
    if (!line.startsWith("GET ") && !line.contains("dryRun=true")) {
      return checked(line, expected);
    }
    Answer[] last = new Answer[1];
    await(line).untilAsserted(() -> last[0] = checked(line, expected));
    return last[0];
  }

  private Answer checked(String line, Consumer<Answer> expected) {
    List<String> parts = List.of(line.split(" \\| "));
    Answer answer = send(filled(parts.getFirst()));
    if (!parts.contains("any status")) {
      assertThat(answer.status()).as("%s: %s", line, answer.text()).isBetween(200, 299);
    }
    for (String part : parts.subList(1, parts.size())) {
      String[] words = part.split(" ", 3);
      if (words[0].equals("until")) {
        assertThat(answer.json().at(words[1]).asText()).as(line).isEqualTo(words[2]);
      } else if (words[0].equals("keep")) {
        String value = answer.json().at(words[1]).asText();
        assertThat(value).as("%s: %s", line, answer.text()).isNotEmpty();
        variables.put(words[2], value);
      }
    }
    expected.accept(answer);
    return answer;
  }

  private String filled(String request) {
    String text = request;
    for (Map.Entry<String, String> variable : variables.entrySet()) {
      text = text.replace(variable.getKey(), variable.getValue());
    }
    return text;
  }

  /** Sends {@code METHOD PATH [BODY]} once. */
  Answer send(String request) {
    String[] words = request.split(" ", 3);
    Request.Builder built =
        Request.builder()
            .method(Request.Method.valueOf(words[0]))
            .path(words[1].replace("\"", "%22").replace("{", "%7B").replace("}", "%7D"));
    if (words.length == 3) {
      built.putHeader("Content-Type", "application/json");
      built.bodyBytes(words[2].getBytes(StandardCharsets.UTF_8));
    }
    try (Response response = client.execute(built.build())) {
      return new Answer(
          response.getStatusCode(),
          new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
