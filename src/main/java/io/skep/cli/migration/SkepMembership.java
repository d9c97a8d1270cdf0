package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.migration.ImportPlan;
import java.time.Duration;
import java.util.List;

/** Makes this host's Skep daemon create, join or leave the new swarm when Docker Swarm migrates. */
record SkepMembership(ApiClient api, Progress progress) {
  // How long to poll; each poll returns what is still awaited, or an empty list when done.
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  static boolean isSkep(ApiClient api) {
    return api.get("/version").path("Components").findValuesAsText("Name").contains("Skep");
  }

  /** Returns {@code inactive}, {@code pending}, {@code active}, {@code error} or {@code locked}. */
  String state() {
    if (!isSkep(api)) {
      throw new CommandFailed(
          "--host is a Docker Engine (expected: Skep's socket; is DOCKER_HOST set?)");
    }
    return api.get("/info").at("/Swarm/LocalNodeState").asText();
  }

  boolean isInSwarm() {
    return !state().equals("inactive");
  }

  /** Fails unless the daemon runs, is in no swarm, and finds no error on this host. */
  void requireReady() {
    if (isInSwarm()) {
      throw new CommandFailed("Skep is in a swarm on this host already (expected: in none)");
    }
    for (JsonNode check : api.get("/skep/v1/doctor").path("checks")) {
      if (check.path("status").asText().equals("error")) {
        throw new CommandFailed(
            "'skep doctor' finds an error on this host; fix it first: "
                + check.path("detail").asText());
      }
    }
  }

  /** Creates the swarm with the old swarm's saved IDs and settings, unless it already exists. */
  void create(SavedSwarm saved, ObjectNode nodeAddresses) {
    if (!isInSwarm()) {
      api.post("/swarm/init", nodeAddresses.setAll(initRequest(saved)));
    }
    progress.awaitOrFail(
        TIMEOUT, () -> state().equals("active") ? List.of() : List.of("Skep, which is " + state()));
    String id = api.get("/swarm").path("ID").asText();
    if (!id.equals(saved.id())) {
      throw new CommandFailed("Skep is in the swarm %s (expected: %s)".formatted(id, saved.id()));
    }
  }

  String enableAutolockAndGetKey() {
    SpecUpdates.update(
        api, "/swarm", it -> it.withObject("/EncryptionConfig").put("AutoLockManagers", true));
    return api.get("/swarm/unlockkey").path("UnlockKey").asText();
  }

  /**
   * Returns the init request. It omits an external CA, which cannot sign for the new root CA, and
   * autolock, because a reboot before the unlock key is printed would lock everybody out.
   */
  static ObjectNode initRequest(SavedSwarm saved) {
    ObjectNode request = saved.settings().deepCopy();
    request.retain("Spec", "DefaultAddrPool", "SubnetSize", "DataPathPort");
    request.withObject("/Spec/CAConfig").retain("NodeCertExpiry");
    request.withObject("/Spec").remove("EncryptionConfig");
    request.put("Availability", ImportPlan.JOIN_AVAILABILITY);
    return request.set("SkepIdentity", saved.identity());
  }

  /** Joins the swarm and waits until the node is active. Safe to repeat. */
  void join(String manager, String token, ObjectNode addresses) {
    addresses.put("JoinToken", token).put("Availability", ImportPlan.JOIN_AVAILABILITY);
    addresses.putArray("RemoteAddrs").add(manager);
    progress.awaitOrFail(
        TIMEOUT,
        () -> {
          if (!isInSwarm()) {
            api.post("/swarm/join", addresses);
          }
          JsonNode swarm = api.get("/info").path("Swarm");
          return swarm.path("LocalNodeState").asText().equals("active")
              ? List.of()
              : List.of(("the join " + swarm.path("Error").asText()).strip());
        });
  }

  /** Leaves the swarm. The daemon stops the tasks first, and keeps the history on disk. */
  void leave() {
    progress.awaitOrFail(
        TIMEOUT,
        () -> {
          if (isInSwarm()) {
            api.call(Method.POST, "/swarm/leave?force=1", "");
          }
          return List.of();
        });
  }
}
