package io.skep.model.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class WarningGroupTest {
  @Test
  void equalWarningsBecomeOneLineAndHarmlessOnesComeLast() {
    String first = "services.a.build: ignored: push it";
    String second = "services.b.build: \"x: y\" is ignored: push it";
    List<WarningGroup> groups =
        WarningGroup.of(
            List.of(
                first,
                "s_a: has no limit",
                "services.a.pid: \"host\" is ignored: no way",
                second,
                "s_b: has no limit",
                "s_c is not in the files"),
            Set.of(first, second));

    assertThat(groups)
        .map(WarningGroup::text)
        .containsExactly(
            "s_a, s_b: has no limit",
            "services.a.pid: \"host\" is ignored: no way",
            "s_c is not in the files",
            "build of a, b: ignored: push it");
    assertThat(groups.getLast().subjects()).containsExactly("services.a.build", "services.b.build");
    assertThat(groups).map(WarningGroup::changesBehaviour).containsExactly(true, true, true, false);
  }
}
