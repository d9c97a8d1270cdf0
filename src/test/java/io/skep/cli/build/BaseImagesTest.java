package io.skep.cli.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BaseImagesTest {
  private final BaseImages earlier =
      new BaseImages(Map.of("shop-base:latest", "TAG", "reg:5000/lib:2", "LIB"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      FROM shop-base                                     | FROM TAG
      from --platform=$P docker.io/library/shop-base as a | from --platform=$P TAG as a
      FROM shop-base:1                                   | FROM shop-base:1
      FROM shop-base-x;RUN echo shop-base                | FROM shop-base-x;RUN echo shop-base
      ARG B="shop-base";FROM $B                          | ARG B="shop-base";FROM TAG
      ARG V=1;FROM reg:5000/lib:${V}                     | ARG V=1;FROM LIB
      FROM ${NONE:-shop-base}                            | FROM TAG
      FROM a;COPY --from=shop-base /a /a                 | FROM a;COPY --from=TAG /a /a
      RUN --mount=type=bind,from=shop-base,target=/a ls  | RUN --mount=type=bind,from=TAG,target=/a ls
      FROM shop-base AS shop-base;COPY --from=shop-base  | FROM TAG AS shop-base;COPY --from=shop-base
      """)
  void onlyImagesOfTheSameCommandAreReplaced(String given, String wanted) {
    for (String end : List.of("\n", "\r\n")) {
      assertThat(earlier.withBuildTags(given.replace(";", end) + end, Map.of("V", "2")))
          .isEqualTo(wanted.replace(";", end) + end);
    }
  }
}
