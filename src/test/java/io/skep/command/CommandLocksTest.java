package io.skep.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.CommandResult.Done;
import io.skep.entity.CommandResult.Unavailable;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which commands wait for which others. */
final class CommandLocksTest {
  private static final Done DONE = new Done(true);

  private final CommandLocks commandLocks = new CommandLocks(2, Runnable::run);
  private final Map<String, CompletableFuture<CommandResult>> begun = new LinkedHashMap<>();

  private final Map<String, CompletableFuture<CommandResult>> answers = new HashMap<>();

  private void take(String name, Map<String, String> locks) {
    answers.put(
        name,
        commandLocks.runLocked(
            locks,
            () -> {
              CompletableFuture<CommandResult> outcome = new CompletableFuture<>();
              begun.put(name, outcome);
              return outcome;
            }));
  }

  @Test
  void onlyOtherWaysAreInTheWayAndNobodyOvertakes() {
    take("uses", Map.of("net", "used"));
    take("uses too", Map.of("net", "used", "port", "x"));
    take("removes", Map.of("net", "removed"));
    take("uses later", Map.of("net", "used"));
    take("wants the port", Map.of("port", "y"));
    take("minds its own", Map.of("name", "z"));
    assertThat(begun).containsOnlyKeys("uses", "uses too", "minds its own");
    begun.get("uses").complete(DONE);
    assertThat(begun).doesNotContainKey("removes");
    begun.get("uses too").complete(DONE);
    assertThat(begun).containsKeys("removes", "wants the port").doesNotContainKey("uses later");
    begun.get("removes").complete(DONE);
    assertThat(begun).containsKey("uses later");
  }

  @Test
  void whoFailsMakesRoomAsWell() {
    CompletableFuture<CommandResult> thrown =
        commandLocks.runLocked(
            Map.of("port", "x"),
            () -> {
              throw new IllegalStateException("broken");
            });
    assertThat(thrown.join()).isInstanceOf(Unavailable.class);
    take("next", Map.of("port", "y"));
    begun.get("next").complete(DONE);
    assertThat(answers.get("next").join()).isEqualTo(DONE);
  }

  /** The length of the queue is limited. */
  @Test
  void aFullLineRefusesThoseWhoWouldWaitAndNoOthers() {
    take("first", Map.of("port", "x"));
    take("second", Map.of("port", "y"));
    take("third", Map.of("port", "z"));
    take("fourth", Map.of("port", "w", "name", "a"));
    assertThat(answers.get("fourth").join())
        .isEqualTo(new Unavailable("port: 2 commands wait for it already; try again"));
    take("fifth", Map.of("name", "b"));
    assertThat(begun).containsOnlyKeys("first", "fifth");
  }
}
