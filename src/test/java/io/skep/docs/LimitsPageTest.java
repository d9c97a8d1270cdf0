package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The limits, their settings and their page agree. */
final class LimitsPageTest {
  @Test
  void eachLimitHasASettingAndARowWithItsDefault() {
    List<Setting> settings =
        Setting.all().stream().filter(each -> each.key().startsWith("skep.limits.")).toList();
    assertThat(settings)
        .extracting(Setting::key)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Limit.values()).map(Limit::setting).toList());
    assertThat(
            Sources.read(Path.of("docs/reference/limits.md"))
                .lines()
                .filter(line -> line.startsWith("| `skep."))
                .map(line -> line.split("\\|"))
                .map(cells -> cells[1].strip() + " " + cells[2].strip()))
        .containsExactlyInAnyOrderElementsOf(
            settings.stream().map(each -> "`" + each.key() + "` " + each.value()).toList());
  }

  @Test
  void theDefaultsOfTheReferenceAreThoseOfTheCode() {
    Limits read = Limits.of(ConfigFactory.parseFile(Setting.FILE.toFile()));
    for (Limit limit : Limit.values()) {
      assertThat(read.max(limit)).as(limit.setting()).isEqualTo(Limits.DEFAULT.max(limit));
    }
  }
}
