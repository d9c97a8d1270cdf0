package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.gate.QueryPools;
import io.skep.api.http.ApiRequest;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader learns that the client of a follower has left. */
@Tag("integration")
final class AbandonedRebalancingTest {
  private static final String PATH = "/skep/v1/rebalance";

  @Test
  void theLeaderDoesNotPlanForAClientThatHasLeftAFollower(@TempDir Path folder) {
    CompletableFuture<String> busy = new CompletableFuture<>();
    try (SwarmMember leader = SwarmMember.founder(folder.resolve("first"));
        SwarmMember follower = leader.joinedBy(folder.resolve("second"), "Manager")) {
      follower.catchUp();
      follower.post(PATH, "{}");
      ApiRequest waitedFor = leader.forwarded.remove("POST " + PATH);
      for (int thread = 0; thread < 2; thread++) {
        leader.swarm().queryPools().submit(QueryPools.Kind.PLANS, waitedFor, busy::join);
      }

      var response =
          follower.abandon(HttpRequest.POST(PATH).withEntity(ContentTypes.APPLICATION_JSON, "{}"));

      await()
          .until(
              () ->
                  leader
                      .forwarded
                      .getOrDefault("POST " + PATH, waitedFor)
                      .clientLeft()
                      .getAsBoolean());
      assertThat(waitedFor.clientLeft().getAsBoolean()).isFalse();
      busy.complete("");
      assertThat(await(response.toCompletableFuture()).status().intValue()).isEqualTo(400);
    } finally {
      busy.complete("");
    }
  }
}
