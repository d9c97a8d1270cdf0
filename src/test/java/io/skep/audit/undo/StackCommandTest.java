package io.skep.audit.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.EntityKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StackCommandTest {
  /** A request is {@code MILLISECOND USER OBJECT}, where {@code -} removes and {@code +} sets. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 ann +net, 9 ann +secret, 20 ann +web, 9000 ann +db | deploy 0 1 2 3
          0 ann -web, 9 ann -secret, 20 ann -net | rm 0 1 2
          0 ann -old, 9 ann +secret, 20 ann +web | deploy 0 1 2
          0 ann +web, 9 ann +db, 300 ann +new, 310 ann +db, 320 ann +web | deploy 0 1; deploy 2 3 4
          0 ann +web, 5 bob +db, 10 ann +db, 15 bob +web | deploy 0 2; deploy 1 3
          0 ann +web, 9 ann +db, 300 ann -db, 310 ann -web | deploy 0 1; rm 2 3
          0 ann -web, 9 ann -db, 300 ann +db, 310 ann +web | rm 0 1; deploy 2 3
          0 ann -web, 9 ann -secret, 300 ann +secret | rm 0 1
          0 ann +web, 60000 ann +db | deploy 0; deploy 1
          """)
  void requestsAreGroupedAsTheClientSentThem(String sent, String commands) {
    List<StackRequest> requests = new ArrayList<>();
    for (String request : sent.split(", ")) {
      String[] words = request.split(" ");
      String name = words[2].substring(1);
      EntityKind kind =
          switch (name) {
            case "net" -> EntityKind.NETWORK;
            case "secret" -> EntityKind.SECRET;
            default -> EntityKind.SERVICE;
          };
      Instant time = Instant.ofEpochMilli(Long.parseLong(words[0]));
      int index = requests.size();
      requests.add(
          new StackRequest(
              "" + index, words[1], time, index, "shop", kind, name, words[2].startsWith("-")));
    }
    assertThat(StackCommand.group(requests))
        .map(
            each ->
                each.action()
                    + each.requests().stream()
                        .map(it -> " " + it.id())
                        .collect(Collectors.joining()))
        .containsExactly(commands.split("; "));
  }
}
