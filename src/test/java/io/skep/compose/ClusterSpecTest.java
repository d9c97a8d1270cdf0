package io.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.model.spec.node.Topology;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterSpecTest {
  private static StackSpec read(String type, String volume) throws IOException {
    String model =
        """
        compose:
          services: {db: {image: db, volumes: [{type: %s, source: data, target: /d}]}}
          volumes: {data: {driver: store, %s}}
          secrets: {key: {content: hush}}
        """
            .formatted(type, volume);
    return ComposeStack.of("s", new YAMLMapper().readTree(model)).spec();
  }

  @Test
  void readsEveryKey() throws IOException {
    String spec =
        """
        name: own, labels: {a: b}, x-cluster-spec: {group: g, availability: Pause,
        access_mode: {scope: multi, sharing: all, mount_volume: {fs_type: xfs, mount_flags: [ro]}},
        capacity_range: {required_bytes: 1G, limit_bytes: 2147483648},
        accessibility_requirements: {requisite: [{segments: {z: 1}}], preferred: [{segments: [z=1]}]},
        secrets: [{key: a, secret: key}, {key: b, secret: other}]}""";
    List<Topology> zone = List.of(new Topology(Map.of("z", "1")));
    assertThat(read("cluster", spec.replace('\n', ' ')).volumes())
        .containsExactly(
            new VolumeSpec(
                "own",
                "store",
                Map.of(),
                Map.of("a", "b", StackSpec.NAMESPACE, "s"),
                new ClusterVolumeSpec(
                    "g",
                    new AccessMode(
                        "multi", "all", new AccessMode.MountVolume("xfs", List.of("ro")), null),
                    new ClusterVolumeSpec.Requirements(zone, zone),
                    new ClusterVolumeSpec.CapacityRange(1L << 30, 1L << 31),
                    List.of(
                        new ClusterVolumeSpec.Credential("a", "s_key"),
                        new ClusterVolumeSpec.Credential("b", "other")),
                    "pause")));
  }

  @Test
  void anEmptySpecIsAFileSystemForOneTask() throws IOException {
    assertThat(read("cluster", "x-cluster-spec: null").volumes().getFirst().mode())
        .isEqualTo(new AccessMode("single", "none", new AccessMode.MountVolume(null, null), null));
    assertThat(read("cluster", "external: true, x-cluster-spec: {}").volumes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      volume  | {} | services.db.volumes[0].type: volume (expected: cluster
      cluster | {access_mode: {sharng: all}} | sharng: unknown key (expected: sharing)
      cluster | {access_mode: {scope: many}} | "many" (expected: one of single, multi)
      cluster | {access_mode: {mount_volume: {}, block_volume: {}}} | (expected: one of them)
      cluster | {capacity_range: {limit_bytes: big}} | "big" (expected: a size
      cluster | {accessibility_requirements: {requisite: [{segments: [a]}]}} | KEY=VALUE
      cluster | {secrets: [{key: a}]} | secret: missing
      cluster | true | true (expected: a mapping
      """)
  void aFaultIsNamed(String type, String spec, String words) {
    assertThatThrownBy(() -> read(type, "x-cluster-spec: " + spec))
        .isInstanceOfSatisfying(
            ComposeRefused.class,
            refused -> assertThat(refused.problems()).singleElement().asString().contains(words));
  }
}
