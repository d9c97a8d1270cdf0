package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EntityRangesTest {
  private final EntityRanges heads = new EntityRanges();

  @Test
  void eachOfManyEntitiesKeepsItsNumber() {
    IntStream.rangeClosed(1, 5_000).forEach(each -> heads.add(row("e" + each, each)));
    for (int each = 1; each <= 5_000; each++) {
      assertThat(heads.rangeOf("e" + each).last()).isEqualTo(each);
    }
    assertThat(heads.rangeOf("new").last()).isZero();
  }

  @Test
  void whatTheRetentionHasEmptiedIsNotExpected() {
    heads.add(row("e", 1).emptied(new byte[32]));
    assertThat(heads.rangeOf("e")).isEqualTo(new EntityRanges.Range(2, 1));
    heads.add(row("e", 2));
    heads.add(row("e", 3));
    assertThat(heads.rangeOf("e")).isEqualTo(new EntityRanges.Range(2, 3));
  }

  private static LogRow row(String entity, long number) {
    return new LogRow(
        1, 1, 0, 0, entity, number, "w", "", new EncryptedBlob(1, "", new byte[] {1}));
  }
}
