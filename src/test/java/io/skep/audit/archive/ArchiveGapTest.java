package io.skep.audit.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The gaps that the names of the pieces show, in an archive that ends with event 30. */
final class ArchiveGapTest {
  @ParameterizedTest
  @CsvSource({
    "21-30 1-10 11-20,",
    "21-30,",
    "1-10 11-30 11-15,",
    "1-30 41-50,",
    "1-10 21-30, 11 to 20",
    "1-10 11-20, 21 to 30",
    "1-20 41-50, 21 to 30"
  })
  void onlyTheOldestPiecesMayBeElsewhere(String names, String gap) {
    List<Piece> pieces =
        Stream.of(names.split(" "))
            .map(name -> name.split("-"))
            .map(
                ends ->
                    new Piece(Long.parseLong(ends[0]), Long.parseLong(ends[1]), Instant.EPOCH, ""))
            .toList();

    assertThat(new Archive(Path.of("archive"), List.of(), pieces).firstGap(30).orElse(null))
        .isEqualTo(gap);
  }
}
