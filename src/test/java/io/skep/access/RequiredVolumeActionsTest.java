package io.skep.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequiredVolumeActionsTest {
  private static final ReferenceResolver OBJECTS = new NamedObjects();
  private static final Map<String, String> TEAM = Map.of("team", "a");

  private static List<Action> toMount(String source) {
    return RequiredVolumeActions.toMount(new ClusterMount(source, "/data", true), TEAM, OBJECTS);
  }

  private static Action name(String name) {
    return new Action(Verb.USE, Kind.VOLUME, Map.of("name", name));
  }

  private static Action of(Verb verb, String team) {
    return new Action(verb, Kind.CLUSTER_VOLUME, Map.of("team", team));
  }

  private static VolumeSpec volume(
      String team, String group, Map<String, String> options, String... flags) {
    AccessMode mode =
        new AccessMode("", "", new AccessMode.MountVolume("ext4", List.of(flags)), null);
    var secrets = List.of(new ClusterVolumeSpec.Credential("key", "s"));
    return new VolumeSpec(
        "data",
        "csi",
        options,
        Map.of("team", team),
        new ClusterVolumeSpec(group, mode, null, null, secrets, ""));
  }

  @Test
  void aMountNeedsTheNameAndTheLabelsOfWhatItGets() {
    assertThat(toMount("b")).containsExactly(name("b"), of(Verb.USE, "b"));
    assertThat(toMount("group:b")).containsExactly(name("b"), of(Verb.USE, "b"), of(Verb.USE, "a"));
  }

  @Test
  void aVolumeThatIsYetToComeCountsWithTheLabelsOfItsService() {
    assertThat(toMount("new")).containsExactly(name("new"), of(Verb.USE, "a"));
  }

  @Test
  void theGroupWithoutANameNeedsAllVolumes() {
    assertThat(toMount("group:"))
        .containsExactly(
            new Action(Verb.USE, Kind.VOLUME), new Action(Verb.USE, Kind.CLUSTER_VOLUME));
  }

  @Test
  void aNewVolumeNeedsItsNameItsGroupAndItsSecrets() {
    assertThat(RequiredVolumeActions.toCreate(volume("a", "g", Map.of()), OBJECTS))
        .containsExactly(
            name("data"), name("g"), new Action(Verb.USE, Kind.SECRET, Map.of("team", "s")));
  }

  @Test
  void driverOptionsMountFlagsAndDevicesArePrivileged() {
    AccessMode raw = new AccessMode("", "", null, new AccessMode.BlockVolume());
    VolumeSpec block =
        volume("a", "", Map.of())
            .withClusterSpec(new ClusterVolumeSpec(null, raw, null, null, List.of(), ""));
    for (VolumeSpec each :
        List.of(block, volume("a", "", Map.of("share", "/")), volume("a", "", Map.of(), "suid"))) {
      assertThat(RequiredVolumeActions.toCreate(each, OBJECTS)).contains(of(Verb.PRIVILEGED, "a"));
    }
  }

  @Test
  void joiningAGroupNeedsTheLabelsOfItsMembers() {
    List<VolumeSpec> others =
        List.of(volume("b", "g", Map.of()), volume("c", "h", Map.of()), volume("d", "", Map.of()));
    assertThat(
            RequiredVolumeActions.toCreateAlongside(
                volume("a", "g", Map.of()), Stream.empty(), others.stream()))
        .containsExactly(of(Verb.CREATE, "b"));
    assertThat(
            RequiredVolumeActions.toCreateAlongside(
                volume("a", "", Map.of()), Stream.empty(), others.stream()))
        .isEmpty();
  }
}
