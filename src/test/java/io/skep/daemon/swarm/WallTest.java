package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.ca.Credentials;
import io.skep.daemon.manager.SessionPeers;
import io.skep.model.NodeId;
import io.skep.transport.ControlClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Which clients have access to which routes on all ports of a manager.
 *
 * <p>In particular, a node that was removed keeps a valid certificate for up to 90 days, but must
 * have no access, even after a restart of the manager. So all kinds of clients are tested with all
 * routes.
 */
@Tag("integration")
public final class WallTest {
  /**
   * The expected access: {@code in}, the status of a refusal, or {@code shut} if the handshake
   * fails. Routes without a row, and rows without a route, are errors.
   */
  public static final String WALL =
      """
      route                         | nobody   worker   manager  demoted  removed  stranger foreign  expired  old-root
      GET ca                        | in       in       in       in       shut     shut     shut     shut     shut
      POST join                     | in       in       in       in       shut     shut     shut     shut     shut
      POST rejoin                   | in       in       in       in       shut     shut     shut     shut     shut
      POST renew                    | 401      in       in       in       shut     shut     shut     shut     shut
      GET certificate               | 401      in       in       in       shut     shut     shut     shut     shut
      GET managers                  | 401      in       in       in       shut     shut     shut     shut     shut
      GET network-check             | 401      in       in       in       shut     shut     shut     shut     shut
      GET session                   | 401      in       in       in       shut     shut     shut     shut     shut
      POST logs/{id}                | 401      in       in       in       shut     shut     shut     shut     shut
      GET engine/{id}               | 401      in       in       in       shut     shut     shut     shut     shut
      GET tunnel/{id}               | 401      in       in       in       shut     shut     shut     shut     shut
      GET relay/{id}                | 401      in       in       in       shut     shut     shut     shut     shut
      POST address                  | 401      in       in       in       shut     shut     shut     shut     shut
      POST address/check            | 401      in       in       in       shut     shut     shut     shut     shut
      POST address/search           | 401      403      in       403      shut     shut     shut     shut     shut
      POST attach                   | 401      in       in       in       shut     shut     shut     shut     shut
      POST detach                   | 401      in       in       in       shut     shut     shut     shut     shut
      POST observe                  | 401      in       in       in       shut     shut     shut     shut     shut
      POST records                  | 401      in       in       in       shut     shut     shut     shut     shut
      POST needed-images            | 401      in       in       in       shut     shut     shut     shut     shut
      GET keys                      | 401      403      in       403      shut     shut     shut     shut     shut
      GET view-digest/{index}       | 401      403      in       403      shut     shut     shut     shut     shut
      GET steady-time               | 401      403      in       403      shut     shut     shut     shut     shut
      GET output                    | 401      403      in       403      shut     shut     shut     shut     shut
      POST output                   | 401      403      in       403      shut     shut     shut     shut     shut
      POST ready                    | 401      403      in       403      shut     shut     shut     shut     shut
      POST abandoned/{id}           | 401      403      in       403      shut     shut     shut     shut     shut
      * api/{rest...}               | 401      403      in       403      shut     shut     shut     shut     shut
      raft requestVote              | shut     shut     in       shut     shut     shut     shut     shut     shut
      raft startLeaderElection      | shut     shut     in       shut     shut     shut     shut     shut     shut
      raft installSnapshot          | shut     shut     in       shut     shut     shut     shut     shut     shut
      raft appendEntries            | shut     shut     in       shut     shut     shut     shut     shut     shut
      raft readIndex                | shut     shut     in       shut     shut     shut     shut     shut     shut
      raft setConfiguration         | shut     shut     in       shut     shut     shut     shut     shut     shut
      raft transferLeadership       | shut     shut     403       shut     shut     shut     shut     shut     shut
      raft groupManagement          | shut     shut     403       shut     shut     shut     shut     shut     shut
      raft snapshotManagement       | shut     shut     403       shut     shut     shut     shut     shut     shut
      raft leaderElectionManagement | shut     shut     403       shut     shut     shut     shut     shut     shut
      raft groupList                | shut     shut     403       shut     shut     shut     shut     shut     shut
      raft groupInfo                | shut     shut     403       shut     shut     shut     shut     shut     shut
      raft ordered                  | shut     shut     403       shut     shut     shut     shut     shut     shut
      raft unordered                | shut     shut     403       shut     shut     shut     shut     shut     shut
      gossip                        | shut     in       in       in       shut     shut     shut     shut     shut
      """;

  /**
   * The routes of a worker. A worker does not know unknown nodes, which makes no difference here.
   */
  private static final String WORKERS_WALL =
      """
      route                         | nobody   worker   manager  demoted  removed  stranger foreign  expired  old-root
      gossip                        | shut     in       in       in       shut     in       shut     shut     shut
      """;

  @TempDir private static Path folder;

  private static SwarmMember swarm;
  private static Map<String, @Nullable Credentials> who = Map.of();

  @BeforeAll
  static void aSwarmAndAllWhoKnock() {
    swarm = SwarmMember.founder(folder.resolve("manager"));
    who = Visitors.of(swarm, folder);
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @Test
  void everyRouteAndPortIsOpenToWhomItShouldAndNobodyElse() throws IOException {
    Map<String, String> expected = Wall.rows(WALL);
    Wall wall = new Wall(swarm, who);
    assertThat(wall.tried(expected)).isEqualTo(expected);
    swarm.restart();
    assertThat(wall.tried(expected)).as("after a restart").isEqualTo(expected);
  }

  /** A worker has no log; managers send it the removed nodes. */
  @Test
  void aWorkerKeepsOutWhomTheManagersDo() {
    Map<String, String> expected = Wall.rows(WORKERS_WALL);
    try (SwarmMember worker = swarm.joinedBy(folder.resolve("worker"), "Worker")) {
      Wall wall = new Wall(worker, who);
      await().untilAsserted(() -> assertThat(wall.tried(Map.of())).isEqualTo(expected));
    }
  }

  /**
   * A manager that forwards a request must not be able to set any principal, such as a node or the
   * scheduler.
   */
  @Test
  void aManagerSpeaksForItsOwnClientsAloneAndTheLogSaysSo() {
    NodeId manager = Objects.requireNonNull(who.get("manager")).identity().node();

    passOn("user:root(0)", "one");
    passOn("tcp:127.0.0.1@" + swarm.state().nodeId(), "two");
    passOn("system:scheduler", "three");
    passOn("node:" + swarm.state().nodeId(), "four");

    assertThat(by("one")).isEqualTo("user:root(0)@" + manager);
    assertThat(by("two")).endsWith("@" + manager);
    assertThat(by("three")).isEqualTo("node:" + manager);
    assertThat(by("four")).isEqualTo("node:" + manager);
  }

  private static void passOn(String principal, String name) {
    ControlClient client =
        ControlClient.of(
            swarm.actors,
            Objects.requireNonNull(who.get("manager")),
            peer -> true,
            SessionPeers.CONTROL);
    HttpResponse answer =
        await(
            client.send(
                ControlClient.address(swarm.state().controlAddress()),
                HttpRequest.POST("/control/v1/api/v1.41/configs/create")
                    .addHeader(RawHeader.create("X-Skep-Principal", principal))
                    .withEntity(
                        ContentTypes.APPLICATION_JSON,
                        "{\"Name\":\"%s\",\"Data\":\"eA==\"}".formatted(name))));
    answer.discardEntityBytes(swarm.actors);
    assertThat(answer.status().intValue()).isEqualTo(201);
  }

  private static String by(String config) {
    String id = swarm.get("/configs/" + config).path("ID").asText();
    return swarm
        .manager()
        .history()
        .streamEventsOf("config|" + id)
        .findFirst()
        .orElseThrow()
        .recorded()
        .meta()
        .principal()
        .toString();
  }
}
