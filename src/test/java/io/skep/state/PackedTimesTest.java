package io.skep.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PackedTimesTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 15, 16, 17, 50, 1_000})
  void eachVersionKeepsItsLastTimes(int most) {
    List<Instant> all =
        IntStream.range(0, 200)
            .mapToObj(at -> Instant.MAX.minusSeconds(at).minusNanos(at))
            .toList();
    List<PackedTimes> versions = new ArrayList<>(List.of(PackedTimes.from(List.of())));
    all.forEach(time -> versions.add(versions.getLast().plus(time, most)));
    versions.forEach(version -> version.plus(Instant.MIN, most));

    for (int size = 0; size < all.size(); size++) {
      List<Instant> expected = all.subList(Math.max(0, size - most), size);
      assertThat(versions.get(size)).isEqualTo(expected).hasSameHashCodeAs(expected);
      assertThat(PackedTimes.from(expected).plus(all.get(size), most))
          .isEqualTo(versions.get(size + 1));
    }
  }
}
