package io.skep.command.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Attachment.Phase;
import io.skep.entity.volume.Volume;
import io.skep.model.NodeId;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** All nodes here are removed; {@code VolumeRoutesTest} has one that is not. */
final class VolumeReleaseTest {
  private static final Attachment ALPHA = on("id1", "alpha", Phase.UNMOUNTING);
  private static final Attachment BETA = on("id2", "beta", Phase.FENCING);
  private static final Attachment GONE = on("id3", "gamma", Phase.LEFT_OVER);

  private static Attachment on(String id, String host, Phase phase) {
    return new Attachment(
        new Attachment.Host(new NodeId(id), host, host),
        1,
        phase,
        Instant.EPOCH,
        Map.of(),
        List.of(),
        false);
  }

  private static Volume volume(boolean suspended) {
    VolumeSpec spec =
        new VolumeSpec(
            "data",
            "csi",
            Map.of(),
            Map.of(),
            new ClusterVolumeSpec(null, null, null, null, List.of(), ""));
    return new Volume(
        spec,
        null,
        true,
        Volume.Stage.PRESENT,
        suspended,
        List.of(ALPHA, BETA, GONE),
        3,
        List.of(),
        List.of(),
        Instant.EPOCH,
        Instant.EPOCH);
  }

  private static VolumeRelease release(String node, boolean withoutDriver) {
    return VolumeRelease.of(SwarmView.empty(), volume(false), node, withoutDriver);
  }

  @Test
  void aRemovedNodeIsFoundByItsNameOrId() {
    assertThat(List.of(release("alpha", false), release("id1", false)))
        .containsOnly(new VolumeRelease.Planned(List.of(ALPHA)));
  }

  @Test
  void withoutANodeItTakesAllThatAreLostAndNotYetOnTheirWay() {
    assertThat(release("", false)).isEqualTo(new VolumeRelease.Planned(List.of(ALPHA)));
    assertThat(release("", true)).isEqualTo(new VolumeRelease.Planned(List.of(ALPHA, BETA)));
  }

  @Test
  void aRefusalSaysWhatToDo() {
    assertThat(release("gamma", true))
        .isEqualTo(
            new VolumeRelease.Refused(
                "volume data is not attached to gamma (it is attached to alpha, beta)"));
    assertThat(release("beta", false).toString()).contains("add --without-driver");
    assertThat(release("id", false).toString()).contains("ambiguous", "id1, id2");
    assertThat(VolumeRelease.of(SwarmView.empty(), volume(true), "alpha", true).toString())
        .contains("suspended", "--availability active");
  }
}
