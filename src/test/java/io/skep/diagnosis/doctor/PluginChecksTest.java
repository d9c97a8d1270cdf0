package io.skep.diagnosis.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.external.csi.DriverPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PluginChecksTest {
  @TempDir Path root;

  @Test
  void aPluginNeedsItsSocketAndWhereVisibleItsFolder() throws IOException {
    Path own = root.resolve("plugins/abc");
    DriverPaths place =
        DriverPaths.ofPlugin("csi", root.resolve("csi.sock"), Path.of("/data"), own);
    assertThat(PluginChecks.of(place).status()).isEqualTo("error");
    assertThat(PluginChecks.of(place).detail()).contains("csi.sock");
    Files.createFile(place.socket());
    assertThat(PluginChecks.of(place).status()).isEqualTo("ok");
    Files.createDirectories(own);
    assertThat(PluginChecks.of(place).status()).isEqualTo("error");
    assertThat(PluginChecks.of(place).detail()).contains("abc/propagated-mount,");
    Files.createDirectory(own.resolve("propagated-mount"));
    assertThat(PluginChecks.of(place)).isEqualTo(Check.ok("plugins", "csi"));
  }
}
