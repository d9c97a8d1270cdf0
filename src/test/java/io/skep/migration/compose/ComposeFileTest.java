package io.skep.migration.compose;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.skep.compose.ComposeStack;
import io.skep.model.json.PlainJson;
import io.skep.model.json.SpecJson;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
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
            Map.of("id", "back"),
            new TreeMap<>()),
        "",
        null);
  }

  private static SortedMap<String, JsonNode> one(String name, String json) throws IOException {
    return new TreeMap<>(Map.of(name, PlainJson.MAPPER.readTree(json.replace('\'', '"'))));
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

  @Test
  void clusterVolumesAreDeployedAgainAsTheyWere() throws IOException {
    String mounts =
        "{'Type': 'cluster', 'Source': 'group:g', 'Target': '/a', 'ClusterOptions': {}},"
            + "{'Type': 'cluster', 'Source': 'other', 'Target': '/b'}";
    String spec =
        """
    {'Group': 'g', 'Availability': 'pause', 'Secrets': [{'Key': 'k', 'Secret': 'token'}],
     'AccessMode': {'Scope': 'multi', 'Sharing': 'all', 'MountVolume': {'FsType': 'xfs'}},
     'AccessibilityRequirements': {'Requisite': [{'Segments': {'zone': 'a'}}]},
     'CapacityRange': {'RequiredBytes': 1024, 'LimitBytes': 0}}""";
    String labels = "{'com.docker.stack.namespace': 's'}";
    SortedMap<String, JsonNode> volumes =
        one(
            "s_data",
            "{'Driver': 'store', 'Options': {'a': '$b'}, 'Labels': %s, 'ClusterVolume': {'Spec': %s}}"
                .formatted(labels, spec));
    SortedMap<String, JsonNode> services =
        one(
            "s_db",
            "{'Spec': {'Labels': %s, 'TaskTemplate': {'ContainerSpec': {'Image': 'db', 'Mounts': [%s]}}}}"
                .formatted(labels, mounts));
    ComposeFile file =
        new ComposeFile(
            new SwarmObjects(services, new TreeMap<>(), new TreeMap<>(), Map.of(), volumes),
            "s",
            null);
    StackSpec stack =
        ComposeStack.of("s", JsonNodeFactory.instance.objectNode().set("compose", file.json()))
            .spec();
    assertThat(stack.volumes())
        .containsExactly(
            new VolumeSpec(
                "s_data",
                "store",
                Map.of("a", "$b"),
                Map.of(StackSpec.NAMESPACE, "s"),
                SpecJson.read(
                    volumes.get("s_data").at("/ClusterVolume/Spec"), ClusterVolumeSpec.class)));
    assertThat(ClusterMount.of(stack.services().getFirst().spec().taskTemplate()))
        .map(ClusterMount::source)
        .containsExactly("group:g", "other");
    assertThat(file.notes())
        .contains("volume other must exist before the file is deployed")
        .noneMatch(note -> note.contains("cannot have"));
  }
}
