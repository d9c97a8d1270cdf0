package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.audit.webhook.Receiver;
import io.skep.entity.subscription.SubscriptionEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Subscribers miss nothing when managers stop, and cost the log next to nothing. */
@Tag("integration")
final class SubscriptionsTest {
  private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
  private static final String SUBSCRIPTIONS = "/skep/v1/subscriptions";

  @TempDir private Path folder;

  @Test
  void aRestartNeitherLosesNorRepeatsAnything() throws IOException {
    try (Receiver receiver = Receiver.start(SECRET, 0);
        SwarmMember only = SwarmMember.founder(folder.resolve("only"))) {
      subscribe(only, receiver);
      only.post(SUBSCRIPTIONS, "{\"name\":\"reader\",\"types\":[\"config\"]}");
      List<Long> written = configs(only, "a", 40);
      eventually(() -> assertThat(receiver.taken()).isEqualTo(written));
      for (long index : written) {
        only.post(SUBSCRIPTIONS + "/reader/ack?index=" + index, "");
      }
      assertThat(cursor(only, "reader")).isEqualTo(written.getLast());

      only.manager().handOverLeadership();
      only.restart();
      assertThat(cursor(only, "reader")).isEqualTo(written.getLast());
      List<Long> later = configs(only, "b", 5);
      eventually(() -> assertThat(receiver.taken()).endsWith(later.toArray(Long[]::new)));

      assertThat(receiver.taken())
          .containsExactlyElementsOf(Stream.of(written, later).flatMap(List::stream).toList());
      assertThat(eventsOfSubscriptions(only)).isLessThan(10);
    }
  }

  @Test
  void theNextLeaderGoesOnWhereTheLastOneWas() throws IOException {
    try (Receiver receiver = Receiver.start(SECRET, 0);
        SwarmMember first = SwarmMember.founder(folder.resolve("first"));
        SwarmMember second = first.joinedBy(folder.resolve("second"), "Manager");
        SwarmMember third = first.joinedBy(folder.resolve("third"), "Manager")) {
      subscribe(second, receiver);
      List<Long> written = new ArrayList<>(configs(third, "a", 10));
      eventually(() -> assertThat(receiver.taken()).isEqualTo(written));
      assertThat(cursor(third, "ci")).isEqualTo(written.getLast());

      SwarmMember leader = leader(first, second, third);
      leader.manager().handOverLeadership();
      written.addAll(configs(third, "b", 10));
      eventually(() -> assertThat(receiver.taken()).endsWith(written.getLast()));

      assertThat(leader.manager().system().isActiveLeader()).isFalse();
      assertThat(receiver.taken().stream().distinct()).isEqualTo(written);
      assertThat(receiver.taken()).hasSizeLessThan(written.size() + 3);
    }
  }

  private static SwarmMember leader(SwarmMember... members) {
    List<SwarmMember> leaders = new ArrayList<>();
    eventually(
        () -> {
          leaders.clear();
          Stream.of(members)
              .filter(each -> each.manager().system().isActiveLeader())
              .forEach(leaders::add);
          assertThat(leaders).hasSize(1);
        });
    return leaders.getFirst();
  }

  private static void subscribe(SwarmMember member, Receiver receiver) {
    JsonNode made =
        member.post(
            SUBSCRIPTIONS,
            "{\"name\":\"ci\",\"types\":[\"config\"],\"webhook\":{\"url\":\"%s\",\"secret\":\"%s\"}}"
                .formatted(receiver.url(), SECRET));
    assertThat(made.path("secret").asText()).isEqualTo(SECRET);
  }

  /** Creates configs; returns the indexes of their events. */
  private static List<Long> configs(SwarmMember member, String name, int count) {
    List<Long> written = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String body = "{\"Name\":\"%s%d\",\"Data\":\"eA==\"}".formatted(name, i);
      String id = member.post("/configs/create", body).path("ID").asText();
      written.add(member.get("/configs/" + id).at("/Version/Index").asLong());
    }
    return written;
  }

  private static long cursor(SwarmMember member, String subscription) {
    return member.get(SUBSCRIPTIONS + "/" + subscription).path("cursor").asLong();
  }

  private static long eventsOfSubscriptions(SwarmMember member) {
    return member.manager().history().eventsAfter(0, 10_000).stream()
        .filter(event -> event.recorded().event() instanceof SubscriptionEvent)
        .count();
  }
}
