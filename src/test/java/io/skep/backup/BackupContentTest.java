package io.skep.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParser;
import io.skep.journal.copy.CopiedEvent;
import io.skep.node.NodeKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A file that opens with its key, but is not what Skep writes, is refused with the reason. */
final class BackupContentTest {
  private static final NodeKeys.Shared KEYS =
      new NodeKeys.Shared(new byte[32], new byte[32], "", "raft");

  private static CopiedEvent event(long index, int bytes) {
    return new CopiedEvent(index, 1, 5, "task|a", index, "w", "", 3, "x/1", new byte[bytes]);
  }

  /** Returns the sizes of the batches in which the events are read. */
  private static List<Integer> read(Object... values) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (Object value : values) {
      content.writeBytes(Backup.CBOR.writeValueAsBytes(value));
    }
    List<Integer> batches = new ArrayList<>();
    try (JsonParser in = Backup.CBOR.createParser(content.toByteArray())) {
      new BackupContent(Path.of("b.age"), in).readEvents(batch -> batches.add(batch.size()));
    }
    return batches;
  }

  @Test
  void aMissingOrMisplacedEventIsNamed() {
    Backup.Header header = new Backup.Header(1, 2, KEYS, null, null);

    assertThatThrownBy(() -> read(header, event(1, 1)))
        .hasMessageStartingWith("b.age is damaged: event 2 of 2 is missing");
    assertThatThrownBy(() -> read(header, event(1, 1), event(3, 1)))
        .hasMessageStartingWith("b.age is damaged: event 2 of 2 has the index 3");
    assertThatThrownBy(() -> read(header, Map.of("index", 1)))
        .hasMessageStartingWith("b.age is damaged: event 1 of 2 is incomplete");
    assertThatThrownBy(() -> read(header, event(1, 1), event(2, 1), event(3, 1)))
        .hasMessageStartingWith("b.age is damaged: something follows event 2");
  }

  @Test
  void aLaterFormatIsNoDamage() {
    assertThatThrownBy(() -> read(Map.of("format", 99)))
        .hasMessageContaining("install the newer Skep");
    assertThatThrownBy(() -> read(Map.of("format", 1))).hasMessageContaining("lacks the keys");
  }

  @Test
  void largeEventsAreReadFewAtATime() throws IOException {
    Backup.Header header = new Backup.Header(1, 3, KEYS, null, null);

    assertThat(read(header, event(1, 8 << 20), event(2, 8 << 20), event(3, 1)))
        .containsExactly(2, 1);
  }
}
