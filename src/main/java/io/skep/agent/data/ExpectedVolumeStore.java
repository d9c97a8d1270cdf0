package io.skep.agent.data;

import io.skep.agent.engine.Engine;
import io.skep.external.files.AtomicFile;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.VolumeFinding;
import io.skep.model.json.StoredJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the leader's latest list of the local volumes that this node should have. The list is saved
 * to a file, so that volumes can be checked against it after a restart and while no leader is
 * reachable. Thread-safe.
 */
public final class ExpectedVolumeStore {
  private static final Logger LOG = LoggerFactory.getLogger(ExpectedVolumeStore.class);

  record Content(List<ExpectedVolume> volumes) {}

  private final Path file;
  private final VolumeFiles files;
  private final VolumeGate gate; // checks volumes before containers start on them
  private @Nullable List<ExpectedVolume> expected;

  public ExpectedVolumeStore(Engine engine, Path stateDir) {
    this.file = stateDir.resolve("local-volumes.json");
    this.files = new VolumeFiles(engine);
    this.gate = new VolumeGate(engine, files);
  }

  public VolumeFiles files() {
    return files;
  }

  public VolumeGate volumeGate() {
    return gate;
  }

  /** Returns the leader's latest list; empty outside a swarm. Blocks. */
  public synchronized List<ExpectedVolume> expected() throws IOException {
    if (expected == null) {
      try {
        expected = StoredJson.MAPPER.readValue(Files.readAllBytes(file), Content.class).volumes();
      } catch (NoSuchFileException none) {
        expected = List.of();
      }
    }
    return expected;
  }

  /** Saves the leader's list, and returns the actual state of those volumes. Blocks. */
  public List<VolumeFinding> check(List<ExpectedVolume> volumes) {
    synchronized (this) {
      if (!volumes.equals(expected)) {
        expected = volumes;
        try {
          AtomicFile.replace(
              file, StoredJson.MAPPER.writeValueAsBytes(new Content(volumes)), AtomicFile.PRIVATE);
        } catch (IOException e) {
          LOG.warn("cannot store the list of local volumes: {}", e.toString());
        }
      }
    }
    return gate.check(volumes);
  }
}
