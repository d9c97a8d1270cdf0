package io.skep.daemon.warmup.jit;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.proxy.EngineProxy;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.settings.Settings;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.SecretBox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The warm-up runs the code of a leader, and leaves nothing behind. */
final class LeaderWarmupTest {
  private static final int WRITES = 3;

  @TempDir private Path dir;

  @Test
  void aWarmupMakesAllThatASwarmMakesAndLeavesNothing() throws IOException, InterruptedException {
    Path folder = dir.resolve("practice");
    Files.createDirectories(folder);
    Files.writeString(folder.resolve("left"), "of a process that ended meanwhile");
    EngineProxy nobody =
        EngineProxy.at(DaemonOptions.parseAddress("engine", "unix://" + dir.resolve("none.sock")));
    assertThat(LeaderWarmup.run(folder, Settings.load(null), new NoSecrets(), nobody, WRITES))
        .isEqualTo(WRITES);
    assertThat(folder).doesNotExist();
  }

  /** No secrets, as the warm-up needs none. */
  private static final class NoSecrets implements SecretBox {
    @Override
    public Sealed seal(String text) {
      throw new IllegalStateException(text);
    }

    @Override
    public SealedBytes sealPayload(String object, byte[] payload) {
      throw new IllegalStateException(object);
    }

    @Override
    public String decrypt(Sealed sealed) {
      throw new IllegalStateException(sealed.toString());
    }
  }
}
