package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.membership.hosts.ListedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** A client for the swarm's API that fails over between hosts until a manager responds. */
final class FailoverClient {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(3);
  // Status 0 means that there was no response.
  private static final Set<Integer> TRANSIENT_STATUSES = Set.of(0, 429, 500, 502, 503, 504);

  private final List<RemoteHost> hosts;

  FailoverClient(List<RemoteHost> hosts) {
    this.hosts = new ArrayList<>(hosts);
  }

  RemoteHost lastResponder() {
    return hosts.getFirst();
  }

  /** Runs idempotent requests, and retries until a manager responds, as after an election. */
  <T> T call(Function<ApiClient, T> requests) {
    // Polls until the lambda returns an empty string; any other string describes the problem.
    List<T> result = new ArrayList<>();
    HostPolling.pollOrFail(
        RESPONSE_TIMEOUT,
        () -> {
          List<String> problems = new ArrayList<>();
          while (problems.size() < hosts.size()) {
            try {
              result.add(lastResponder().call(requests));
              return "";
            } catch (CommandFailed failure) {
              if (!TRANSIENT_STATUSES.contains(failure.status())) {
                throw failure;
              }
              problems.add(failure.getMessage());
              Collections.rotate(hosts, -1);
            }
          }
          return "no manager answers: " + String.join("; ", problems);
        });
    return result.getFirst();
  }

  JsonNode get(String path) {
    return call(api -> api.get(path));
  }

  List<ListedNode> nodes() {
    return get("/nodes").valueStream().map(ListedNode::of).toList();
  }

  ListedNode node(String id) {
    return ListedNode.of(get("/nodes/" + id));
  }

  /** Changes a node's spec, and retries with a fresh copy after a concurrent change. */
  void updateNode(String id, Consumer<ObjectNode> change) {
    var _ =
        call(
            api -> {
              JsonNode node = api.get("/nodes/" + id);
              ObjectNode spec = node.path("Spec").deepCopy();
              change.accept(spec);
              return spec.equals(node.path("Spec"))
                  ? node
                  : api.post("/nodes/" + id + "/update?version=" + node.at("/Version/Index"), spec);
            });
  }

  /** Demotes and removes a node that is down. */
  void removeNode(ListedNode node) {
    updateNode(node.id(), spec -> spec.put("Role", "worker"));
    HostPolling.pollOrFail(
        RESPONSE_TIMEOUT,
        () ->
            get("/nodes/" + node.id()).has("ManagerStatus")
                ? node.name() + " is still a manager"
                : "");
    var _ = call(api -> api.call(Method.DELETE, "/nodes/" + node.id(), ""));
  }
}
