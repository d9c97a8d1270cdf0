package io.skep.model.spec.validation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.model.spec.ServiceSpec;
import io.skep.testdata.Specs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SkepLabelsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          io.skep.aproval          | required  | did you mean io.skep.approval?
          io.skpe.data.move        | never     | did you mean io.skep.data.move?
          IO.Skep.Cron             | @daily    | did you mean io.skep.cron?
          skep.cron                | @daily    | did you mean io.skep.cron?
          io.skep.autoscale.mni    | 3         | did you mean io.skep.autoscale.min?
          io.skep.colour           | red       | is unknown and has no effect
          io.skep.approval         | true      | protects nothing (expected: required)
          io.skep.mesh.masquerade  | yes       | has no effect (expected: true)
          io.skep.autoscale.cpu    | 0.7       | is in percent of a core, not in cores
          io.skep.autoscale.memory | 536870912 | is in MiB, not in bytes
          """)
  void aSlipCausesOneWarning(String key, String value, String words) throws IOException {
    assertThat(warnings("{'Labels':{'%s':'%s'}}".formatted(key, value)))
        .singleElement()
        .asString()
        .contains(key, words);
  }

  @ParameterizedTest
  @CsvSource({
    "io.skep.autoscale.mni, (expected: io.skep.autoscale.min)",
    "io.skep.autoscale.replicas, 'io.skep.autoscale.max, io.skep.autoscale.memory'",
    "io.skep.cron.tz, (expected: io.skep.cron.timezone)"
  })
  void anUnknownOptionIsRefusedUnlessTheServiceHasItAlready(String key, String words) {
    ServiceSpec right =
        Specs.service("web", 1)
            .withLabel("io.skep.autoscale.max", "4")
            .withLabel("io.skep.autoscale.cpu", "50");
    ServiceSpec wrong = right.withLabel(key, "2");
    assertThat(ServiceSpecs.validate(null, wrong).orElseThrow().message()).contains(key, words);
    assertThat(ServiceSpecs.validate(right, wrong)).isPresent();
    assertThat(ServiceSpecs.validate(wrong, wrong.withLabel("team", "a"))).isEmpty();
  }

  @Test
  void aLabelOfServicesDoesNothingOnContainers() throws IOException {
    String labels = "{'io.skep.cron':'@daily','io.skep.data.move':'never','io.k8s.cron':''}";
    assertThat(warnings("{'TaskTemplate':{'ContainerSpec':{'Labels':" + labels + "}}}"))
        .singleElement()
        .asString()
        .startsWith("label io.skep.cron has no effect on containers");
    assertThat(warnings("{'Labels':" + labels + "}")).isEmpty();
  }

  @Test
  void allLabelsThatTheManualOffersForServicesAreKnown() throws IOException {
    assertThat(
            Pattern.compile("(?m)^\\| `(io\\.skep\\.[^`]+)` \\| (service|job|replicated|any)")
                .matcher(Files.readString(Path.of("docs/reference/labels.md")))
                .results()
                .map(row -> row.group(1)))
        .containsExactlyInAnyOrderElementsOf(SkepLabels.KNOWN_LABELS);
  }

  private static List<String> warnings(String spec) throws IOException {
    return SkepLabels.warnings(
        new ObjectMapper().readValue(spec.replace('\'', '"'), ServiceSpec.class));
  }
}
