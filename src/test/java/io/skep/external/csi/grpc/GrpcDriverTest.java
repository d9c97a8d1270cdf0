package io.skep.external.csi.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.Status;
import io.skep.external.csi.DriverException;
import io.skep.external.csi.DriverPaths;
import io.skep.external.csi.VolumeDriver;
import io.skep.model.VolumeId;
import io.skep.model.spec.node.CsiInfo;
import io.skep.model.spec.node.Topology;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import io.skep.protocol.VolumeHandle;
import io.skep.testbed.csi.Call;
import io.skep.testbed.csi.Fault;
import io.skep.testbed.csi.Feature;
import io.skep.testbed.csi.Rpc;
import io.skep.testbed.csi.TestDriver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The calls on the wire, against a driver that a real Swarm can use too. */
final class GrpcDriverTest {
  private static final Map<String, String> SECRETS = Map.of("token", "sesame");
  private static final String NODE = TestDriver.nodeId("a");

  private final TestDriver server = TestDriver.start().acceptParameters("tier");
  private final Path socket = server.socket("a");

  @TempDir Path folder;

  @AfterEach
  void noCallWasWrong() {
    server.close();
    assertThat(server.violations()).isEmpty();
  }

  private VolumeDriver open(Path at, Duration limit) {
    return GrpcDriver.at(
        DriverPaths.ofSocket("store", at, folder), System.nanoTime() + limit.toNanos());
  }

  private VolumeDriver open() {
    return open(socket, Duration.ofMinutes(1));
  }

  private static VolumeSpec spec(String cluster) {
    try {
      String json =
          "{'Name':'data','Driver':'store','DriverOpts':{'tier':'ssd'},'ClusterVolumeSpec':"
              + cluster
              + "}";
      return new ObjectMapper().readValue(json.replace('\'', '"'), VolumeSpec.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static VolumeSpec plain() {
    return spec(
        "{'AccessMode':{'MountVolume':{}},'CapacityRange':{},'AccessibilityRequirements':{}}");
  }

  /** Takes a volume through its life, and returns the calls that concerned it. */
  private List<String> live(VolumeSpec spec) {
    try (VolumeDriver driver = open()) {
      VolumeInfo info = driver.create(spec, SECRETS).info();
      Function<Map<String, String>, VolumeHandle> with =
          context ->
              new VolumeHandle(new VolumeId("v1"), "store", info, spec.mode(), context, SECRETS);
      VolumeHandle volume = with.apply(driver.attach(with.apply(Map.of()), NODE));
      assertThat(driver.mount(volume, true).path()).isEqualTo(folder + "/published/v1");
      driver.unmount(volume);
      driver.detach(volume, NODE);
      driver.delete(volume);
    }
    return server.history("data").stream().map(call -> call.split(" ")[0]).toList();
  }

  @Test
  void allThatAUserHasAskedForArrives() {
    server.demandSecrets(SECRETS).topology("a", Map.of("zone", "b"));
    List<String> calls =
        live(
            spec(
                """
                {'AccessMode':{'Scope':'multi','Sharing':'readonly',
                   'MountVolume':{'FsType':'xfs','MountFlags':['noatime','nodev']}},
                 'CapacityRange':{'RequiredBytes':5000000000,'LimitBytes':6000000000},
                 'AccessibilityRequirements':{'Preferred':[{'Segments':{'zone':'b'}}],
                   'Requisite':[{'Segments':{'zone':'a'}},{'Segments':{'zone':'b'}}]}}
                """));

    assertThat(calls)
        .containsExactly(
            "CREATE", "ATTACH", "STAGE", "PUBLISH", "UNPUBLISH", "UNSTAGE", "DETACH", "DELETE");
    Call creation = server.calls(Rpc.CREATE).getFirst();
    assertThat(creation.parameters()).isEqualTo(Map.of("tier", "ssd"));
    assertThat(List.of(creation.requiredBytes(), creation.limitBytes()))
        .containsExactly(5_000_000_000L, 6_000_000_000L);
    assertThat(creation.requisite()).containsExactly(Map.of("zone", "a"), Map.of("zone", "b"));
    assertThat(creation.preferred()).containsExactly(Map.of("zone", "b"));
    assertThat(creation.access().toString()).contains("xfs", "[noatime, nodev]");
    assertThat(server.calls(Rpc.PUBLISH).getFirst().readOnly()).isTrue();
    assertThat(folder.resolve("staged")).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "STAGE, CREATE ATTACH PUBLISH UNPUBLISH DETACH DELETE",
    "ATTACH, CREATE STAGE PUBLISH UNPUBLISH UNSTAGE DELETE",
    "CONTROLLER, STAGE PUBLISH UNPUBLISH UNSTAGE"
  })
  void aDriverIsAskedOnlyWhatItCan(Feature lacking, String calls) {
    server.without(lacking);
    assertThat(String.join(" ", live(plain()))).isEqualTo(calls);
  }

  @Test
  void aNodeIsDescribedWithItsPlaceAndItsLimit() {
    server.topology("a", Map.of("zone", "b")).maxVolumes("a", 16);
    try (VolumeDriver driver = open()) {
      assertThat(driver.describe())
          .isEqualTo(new CsiInfo("store", NODE, 16, new Topology(Map.of("zone", "b"))));
    }
  }

  @Test
  void anErrorHasTheDriversWordsButNoSecret() {
    server.when(Rpc.CREATE).fail(Status.Code.UNAUTHENTICATED, "token sesame has expired");
    try (VolumeDriver driver = open()) {
      assertThatThrownBy(() -> driver.create(plain(), SECRETS))
          .isInstanceOfSatisfying(
              DriverException.class,
              e ->
                  assertThat(e.redactedMessage(List.of("sesame\n")))
                      .isEqualTo(
                          "driver store refused CreateVolume (UNAUTHENTICATED): token *** has expired"));
    }
  }

  @Test
  void aSocketThatIsNotThereIsNamed() {
    try (VolumeDriver driver = open(folder.resolve("none.sock"), Duration.ofMinutes(1))) {
      assertThatThrownBy(driver::describe)
          .hasMessageContaining("driver store does not answer at " + folder + "/none.sock");
    }
  }

  @Test
  void aCallThatHangsEnds() {
    Fault hangs = server.when(Rpc.PROBE).hang();
    try (VolumeDriver driver = open(socket, Duration.ofMillis(300))) {
      assertThatThrownBy(driver::describe)
          .hasMessage("driver store has not finished Probe in time");
    }
    hangs.abort();
  }

  /** A leader that was frozen after its confirmation relies on this. */
  @Test
  void nothingIsSentAfterTheDeadline() {
    try (VolumeDriver driver = open(socket, Duration.ofSeconds(-1))) {
      assertThatThrownBy(() -> driver.create(plain(), SECRETS)).isInstanceOf(DriverException.class);
    }
    assertThat(server.calls()).isEmpty();
  }
}
