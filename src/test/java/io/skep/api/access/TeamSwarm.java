package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ListenAddress;
import io.skep.ca.PemContext;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Managers, and users with tokens at the TLS port of the last one. */
final class TeamSwarm implements AutoCloseable {
  private final int port = FreePorts.next();
  private final Map<String, String> tokens = new HashMap<>();
  private final LocalDaemon root;
  private final List<LocalDaemon> managers = new ArrayList<>();
  private final HttpClient http;

  /** The answer to a request. */
  record Answer(int status, String body) {
    JsonNode json() {
      return LocalDaemon.json(body);
    }

    /** Returns this answer if it reports success. */
    Answer ok() {
      if (status >= 300) {
        throw new AssertionError(toString());
      }
      return this;
    }
  }

  /** With one manager, users talk to the leader. */
  TeamSwarm(Path folder, int count) throws IOException {
    this(
        folder,
        count,
        number -> ListenAddress.parse("unix://" + folder.resolve("m" + number) + ".none"),
        "");
  }

  /** The same with an engine for each manager, counted from 1, and one more setting. */
  TeamSwarm(Path folder, int count, IntFunction<ListenAddress> engines, String setting)
      throws IOException {
    for (int number = 1; number <= count; number++) {
      managers.add(
          new LocalDaemon(
              folder.resolve("m" + number),
              engines.apply(number),
              setting,
              number < count ? "" : "skep.tls.listen = \"127.0.0.1:" + port + "\""));
    }
    root = managers.getFirst();
    String address = root.init();
    managers.stream().skip(1).forEach(each -> each.join(root, address, "Manager"));
    access("enable");
    http = HttpClient.newBuilder().sslContext(PemContext.of(access("ca"), "", "")).build();
  }

  LocalDaemon root() {
    return root;
  }

  /** Stops the manager that users talk to. */
  void stopLast() {
    managers.removeLast().close();
  }

  String access(String words) {
    return root.skep(("access " + words).split(" ")).orThrow();
  }

  /** Adds a user with a role. */
  void user(String name, String role) {
    access("grant " + name + " " + role);
    tokens.put(name, access("token " + name).strip());
  }

  /** Adds a user with the role that the manual gives a team. */
  void member(String name, String team) {
    access(
        ("role team-%1$s read,logs,create,update,delete,use,exec:service,network,secret,config,"
                + "cluster-volume:team=%1$s read:node use:volume:name=%1$s_*")
            .formatted(team));
    user(name, "team-" + team);
  }

  /** The body has single quotes for double ones. */
  CompletableFuture<Answer> begin(
      String who, String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
            .timeout(Wait.TIMEOUT)
            .header("Content-Type", "application/json")
            .header("Authorization", "Bearer " + tokens.get(who))
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> new Answer(response.statusCode(), response.body()));
  }

  Answer send(String who, String method, String path, String body, String... headers) {
    return begin(who, method, path, body, headers).join();
  }

  Answer get(String who, String path) {
    return send(who, "GET", path, "");
  }

  /** Returns the path that updates an object, such as {@code /services/web}, as it is now. */
  String updateOf(String object) {
    return object + "/update?version=" + root.get(object).at("/Version/Index");
  }

  Answer update(String who, String object, String spec) {
    return send(who, "POST", updateOf(object), spec);
  }

  @Override
  public void close() {
    http.shutdownNow();
    managers.reversed().forEach(LocalDaemon::close);
  }
}
