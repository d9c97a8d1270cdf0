package io.skep.api.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RawClient;
import io.skep.api.http.RawClient.Answer;
import io.skep.api.http.message.ResponseHead;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A client that holds each request and answer against the document. In bodies, single quotes stand
 * for double ones.
 *
 * @param faults collects what does not fit, so that one run shows all of it
 */
record CheckedClient(
    Contract contract, String host, Map<String, String> headers, List<String> faults) {

  CheckedClient(Contract contract, LocalDaemon daemon) {
    this(contract, daemon.host(), Map.of(), new ArrayList<>());
  }

  CheckedClient at(String other) {
    return new CheckedClient(contract, other, headers, faults);
  }

  CheckedClient with(String header, String value) {
    Map<String, String> more = new TreeMap<>(headers);
    more.put(header, value);
    return new CheckedClient(contract, host, more, faults);
  }

  JsonNode get(String target) {
    return succeeding("GET", target, "");
  }

  JsonNode post(String target) {
    return post(target, "");
  }

  JsonNode post(String target, Object body) {
    return succeeding("POST", target, body);
  }

  JsonNode delete(String target) {
    return succeeding("DELETE", target, "");
  }

  /** Returns the data of each message of a stream that ends. */
  List<JsonNode> messages(String target) {
    Answer answer = send("GET", target, "");
    assertThat(answer.status()).as("%s: %s", target, answer.body()).isEqualTo(200);
    return Contract.values(answer.header("Content-Type"), answer.body());
  }

  /** Sends a request that must get this status. */
  JsonNode refused(int status, String method, String target, Object body) {
    Answer answer = send(method, target, body);
    assertThat(answer.status()).as("%s %s: %s", method, target, answer.body()).isEqualTo(status);
    return LocalDaemon.json(answer.body());
  }

  /** Checks the first message of a stream that does not end. */
  void follow(String target) {
    try (RawClient client = open("GET", target, "")) {
      ResponseHead head = client.head();
      StringBuilder text = new StringBuilder();
      while (text.indexOf("data: ") < 0 || text.indexOf("\n\n", text.indexOf("data: ")) < 0) {
        // A chunk is its size in hexadecimal digits and its bytes, each followed by CR LF.
        StringBuilder size = new StringBuilder();
        while (size.indexOf("\n") < 0) {
          size.append(client.read(1));
        }
        text.append(client.read(Integer.parseInt(size.toString().strip(), 16)));
        client.read(2);
      }
      check("GET", target, "", new Answer(head, text.substring(0, text.lastIndexOf("\n\n"))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonNode succeeding(String method, String target, Object body) {
    Answer answer = send(method, target, body);
    assertThat(answer.status()).as("%s %s: %s", method, target, answer.body()).isLessThan(300);
    List<JsonNode> values = Contract.values(answer.header("Content-Type"), answer.body());
    return values.isEmpty() ? MissingNode.getInstance() : values.getLast();
  }

  Answer send(String method, String target, Object body) {
    String json = body instanceof JsonNode ? body.toString() : body.toString().replace('\'', '"');
    try (RawClient client = open(method, target, json)) {
      Answer answer = client.answer(method);
      check(method, target, json, answer);
      return answer;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  RawClient open(String method, String target, String body) throws IOException {
    StringBuilder request =
        new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n");
    headers.forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
    request.append("Content-Type: application/json\r\nContent-Length: " + body.length());
    return RawClient.connect(ListenAddress.parse(host)).send(request + "\r\n\r\n" + body);
  }

  void check(String method, String target, String body, Answer answer) {
    assertThat(contract.describes(method, target)).as("%s %s", method, target).isTrue();
    List<String> found = new ArrayList<>(contract.faults(method, target, answer));
    if (answer.status() != 400) {
      found.addAll(contract.faults(method, target, headers, body));
    }
    found.stream()
        .map(fault -> method + " " + target + ": " + fault.replaceAll("/(\\d+|\\w{25})\\b", "/*"))
        .distinct()
        .filter(fault -> !faults.contains(fault))
        .forEach(faults::add);
  }
}
