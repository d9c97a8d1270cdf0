package io.skep.migration.compose;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Each setting is either in the exported file or named as missing from it. */
final class ComposeFileTest {
  private static ComposeFile export(String container, String network) throws IOException {
    String service =
        "{'Spec': {'TaskTemplate': {'Networks': [{'Target': 'id'}], 'ContainerSpec': {%s}}}}"
            .formatted(container);
    return new ComposeFile(
        new SwarmObjects(
            one("web", service),
            one("back", "{'Driver': 'overlay', " + network + "}"),
            new TreeMap<>(),
            Map.of("id", "back")),
        "",
        null);
  }

  private static SortedMap<String, JsonNode> one(String name, String json) throws IOException {
    return new TreeMap<>(Map.of(name, ApiClient.JSON.readTree(json.replace('\'', '"'))));
  }

  @Test
  void defaultsNeedNoNoteAndNoNewFormat() throws IOException {
    ComposeFile file =
        export(
            "'OomScoreAdj': 0, 'Healthcheck': {'StartInterval': 0}",
            "'IPAM': {'Config': [{'Subnet': '10.0.1.0/24', 'Gateway': '10.0.1.1'}]}");
    assertThat(file.notes()).isEmpty();
    assertThat(file.yaml()).contains("\"3.9\"").doesNotContain("ipam", "oom", "start_interval");
  }

  @Test
  void lostSettingsOfANetworkAreNamedWithTheirValues() throws IOException {
    ComposeFile file =
        export(
            "",
            """
        'EnableIPv6': true, 'IPAM': {'Options': {'a': 'b'}, 'Config': [
          {'Subnet': '10.0.9.0/24', 'Gateway': '10.0.9.254', 'IPRange': '10.0.9.0/25',
           'AuxiliaryAddresses': {'nas': '10.0.9.7'}},
          {'Subnet': 'fd09::/64', 'Gateway': 'fd09::1'}]}
        """);
    assertThat(file.notes())
        .map(note -> note.replace("network back: a Compose file cannot have ", ""))
        .containsExactly(
            "AuxiliaryAddresses nas=10.0.9.7",
            "EnableIPv6 true",
            "Gateway 10.0.9.254",
            "IPAM/Options a=b",
            "IPRange 10.0.9.0/25");
    assertThat(file.json().findValuesAsText("subnet")).containsExactly("10.0.9.0/24", "fd09::/64");
  }

  @Test
  void newerFieldsRaiseTheFormat() throws IOException {
    ComposeFile file =
        export("'OomScoreAdj': -500, 'Healthcheck': {'StartInterval': 2000000000}", "'IPAM': {}");
    assertThat(file.notes()).singleElement().asString().endsWith("OomScoreAdj");
    assertThat(file.yaml()).contains("\"3.13\"", "start_interval: \"2s\"");
  }
}
