package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Links are read in each form that engines keep them in. */
final class ContainerReaderLinksTest {
  @ParameterizedTest
  @CsvSource({"db:Store, store", "db, db", "/db:/web/store, store"})
  void anAliasCountsAlsoWithItsNetwork(String link, String alias) throws IOException {
    String json =
        """
        {"NetworkSettings":{"Networks":{"back":{"Links":["%s"]},"front":{"Links":null}}}}
        """
            .formatted(link);
    assertThat(NetworkedContainerReader.parseDetails(EngineApi.JSON.readTree(json)).links())
        .isEqualTo(Map.of(alias, "db", alias + ".back", "db.back"));
  }
}
