package io.skep.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.audit.eventtree.Export;
import io.skep.backup.SwarmRestore.Restored;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.SwarmMember;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.VolumeId;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import io.skep.node.StartupException;
import io.skep.orchestrator.volume.VolumeCalls;
import io.skep.state.SwarmView;
import io.skep.testbed.FreePorts;
import io.skep.testbed.TestSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A swarm that was restored from a moment has what the old one had then, and is apart from it. */
@Tag("integration")
final class SwarmRestoreTest {
  private final Settings settings = TestSettings.of();

  @TempDir Path folder;

  @Test
  void answersAreThoseOfTheMomentWhileTheOldSwarmRunsOn() throws IOException {
    try (SwarmMember old = SwarmMember.founder(folder.resolve("old"))) {
      long first = index(old);
      for (int service = 0; service < 10; service++) {
        create(old, "web" + service);
        if (service % 3 == 0) {
          old.delete("/services/web" + service);
        }
      }
      long seed = new Random().nextLong();
      Random random = new Random(seed);
      for (int copy = 0; copy < 3; copy++) {
        long moment = random.nextLong(first, index(old) + 1);
        Path to = folder.resolve("new" + copy);
        assertThat(restore("" + moment, to).lastEventIndex()).isEqualTo(moment);
        try (SwarmMember restored = SwarmMember.back(to, settings)) {
          assertThat(answers(restored, moment))
              .as("event %d of seed %d", moment, seed)
              .isEqualTo(answers(old, moment));
          assertThat(specs(restored.get("/services")))
              .isEqualTo(specs(old.get("/services?asOf=" + moment)));
          create(restored, "new");
        }
      }
      create(old, "undisturbed");
    }
  }

  @Test
  void theNewSwarmHasItsOwnCaTokensAndManager() throws IOException {
    Path to = folder.resolve("new");
    try (SwarmMember old = SwarmMember.founder(folder.resolve("old"));
        SwarmMember second = old.joinedBy(folder.resolve("second"), "Manager")) {
      second.catchUp();
      restore(Instant.now().toString(), to);
      try (SwarmMember restored = SwarmMember.back(to, settings)) {
        assertThat(restored.root()).isNotEqualTo(old.root());
        assertThat(restored.token("Worker")).isNotEqualTo(old.token("Worker"));
        JsonNode nodes = restored.get("/nodes");
        assertThat(nodes).hasSize(3);
        for (JsonNode node : nodes) {
          boolean isNew = node.get("ID").asText().equals(restored.state().nodeId().value());
          assertThat(node.at("/Spec/Role").asText()).isEqualTo(isNew ? "manager" : "worker");
          assertThat(node.at("/Status/State").asText().equals("down")).isEqualTo(!isNew);
        }
        try (SwarmMember joined = restored.joinedBy(folder.resolve("joined"), "Manager")) {
          joined.catchUp();
          assertThat(joined.get("/nodes")).hasSize(4);
        }
      }
      assertThat(old.get("/nodes")).hasSize(2);
    }
  }

  @Test
  void removedSecretsAreNamedAndOthersCanBeRead() throws IOException {
    long moment;
    try (SwarmMember old = SwarmMember.founder(folder.resolve("old"))) {
      old.post("/configs/create", "{\"Name\":\"kept\",\"Data\":\"eA==\"}");
      old.post("/secrets/create", "{\"Name\":\"gone\",\"Data\":\"eA==\"}");
      moment = index(old);
      old.delete("/secrets/gone");
    }
    Path to = folder.resolve("new");
    assertThat(restore("" + moment, to).emptySecretsAndConfigs()).containsExactly("secret gone");
    try (SwarmMember restored = SwarmMember.back(to, settings)) {
      assertThat(restored.get("/configs/kept").at("/Spec/Data").asText()).isEqualTo("eA==");
    }
    assertThatThrownBy(() -> restore("" + moment, to))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("has a swarm (expected: a new directory)");
    assertThatThrownBy(() -> restore("1000000", folder.resolve("other")))
        .hasMessageStartingWith("--at: 1000000 (expected: a moment in the log");
  }

  @Test
  void anExportIsEnoughForAllButSecretsAndConfigs() throws IOException, InterruptedException {
    Path file = folder.resolve("export.gz");
    long moment;
    JsonNode services;
    try (SwarmMember old = SwarmMember.founder(folder.resolve("old"))) {
      old.post("/secrets/create", "{\"Name\":\"s\",\"Data\":\"eA==\"}");
      create(old, "web");
      moment = index(old);
      services = old.get("/services?asOf=" + moment);
      old.delete("/services/web");
      try (OutputStream out = Files.newOutputStream(file)) {
        Export export = old.manager().merkleTree().awaitSigned(Duration.ofMinutes(1)).export();
        for (var next = export.next(); next.isPresent(); next = export.next()) {
          out.write(next.get());
        }
      }
    }
    Path to = folder.resolve("new");
    assertThat(restore("" + moment, file, true, to).emptySecretsAndConfigs())
        .containsExactly("secret s");
    try (SwarmMember restored = SwarmMember.back(to, settings)) {
      assertThat(restored.get("/services?asOf=" + moment)).isEqualTo(services);
      assertThat(specs(restored.get("/services"))).isEqualTo(specs(services));
      create(restored, "new");
    }
  }

  private Restored restore(String moment, Path to) throws IOException {
    return restore(moment, folder.resolve("old"), false, to);
  }

  private Restored restore(String moment, Path from, boolean isExport, Path to) throws IOException {
    return SwarmRestore.restore(
        new SwarmRestore.Request(
            moment,
            from,
            isExport ? SwarmRestore.Source.EXPORT : SwarmRestore.Source.DATA_DIRECTORY,
            to,
            "127.0.0.1:" + FreePorts.next(),
            "127.0.0.1",
            false,
            false),
        settings.all(),
        () -> "",
        new Meta(Instant.now(), Principal.user("root", 0), Cause.command("1", "skep restore")),
        (step, at, all) -> {});
  }

  private static long index(SwarmMember manager) {
    return manager.manager().system().view().current().index();
  }

  static void create(SwarmMember manager, String name) {
    manager.post(
        "/services/create",
        "{\"Name\":\"%s\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"a:1\"}}}"
            .formatted(name));
  }

  static List<JsonNode> answers(SwarmMember manager, long moment) {
    return List.of("/services", "/secrets", "/nodes", "/tasks", "/swarm").stream()
        .map(path -> manager.get(path + "?asOf=" + moment))
        .toList();
  }

  private static List<JsonNode> specs(JsonNode services) {
    return services.valueStream().map(service -> service.get("Spec")).toList();
  }

  @Test
  void clusterVolumesAreSuspendedUntilTheyAreMadeActive() throws IOException {
    long moment;
    try (SwarmMember old = SwarmMember.founder(folder.resolve("old"))) {
      VolumeId id = new VolumeId("v1");
      AccessMode mode = new AccessMode("single", "none", null, new AccessMode.BlockVolume());
      VolumeSpec spec =
          new VolumeSpec(
              "data",
              "store",
              Map.of(),
              Map.of(),
              new ClusterVolumeSpec(null, mode, null, null, List.of(), "active"));
      VolumeInfo info = new VolumeInfo(0, Map.of(), "disk", List.of());
      Meta meta = new Meta(Instant.now(), Principal.user("root", 0), Cause.command("1", "a test"));
      for (VolumeCommand command :
          List.of(
              new VolumeCommand.CreateVolume(spec),
              new VolumeCommand.RecordDriverCall(0, new VolumeEvent.VolumeProvisioned(info, true)),
              new VolumeCommand.RemoveVolume(false))) {
        old.manager().system().commands().volume(id, command, meta).toCompletableFuture().join();
      }
      moment = index(old);
    }
    Path to = folder.resolve("new");

    assertThat(restore("" + moment, to).suspendedVolumes()).containsExactly("data");
    try (SwarmMember restored = SwarmMember.back(to, settings)) {
      SwarmView view = restored.manager().system().view().current();
      Volume volume = view.shared().volumes().get(new VolumeId("v1")).orElseThrow();
      assertThat(volume.stage()).as("its deletion is called off").isEqualTo(Volume.Stage.PRESENT);
      assertThat(volume.whyUnavailable().orElseThrow()).contains("is suspended");
      assertThat(VolumeCalls.due(view, new VolumeId("v1"))).isEmpty();
    }
  }
}
