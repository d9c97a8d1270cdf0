package io.skep.daemon;

import com.typesafe.config.Config;
import io.skep.daemon.settings.Settings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of all subcommands of {@code skep journal}. */
final class JournalOptions {
  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "the daemon's data directory (default: ${DEFAULT-VALUE})",
      defaultValue = "/var/lib/skep")
  private Path dataDir = Path.of("/var/lib/skep");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "the daemon's configuration file, with the settings for Cassandra")
  private @Nullable Path config;

  @Option(names = "--json", description = "print JSON")
  private boolean json;

  Path dataDir() {
    return dataDir.toAbsolutePath();
  }

  Config settings() {
    return Settings.load(config).all();
  }

  boolean json() {
    return json;
  }
}
