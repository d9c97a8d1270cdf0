package io.skep.backup;

import com.typesafe.config.Config;
import io.skep.journal.PayloadCipher;
import io.skep.journal.copy.EventSource;
import io.skep.node.NodeKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/** A source to restore a swarm from: a manager's data directory, a backup or an export. */
interface RestoreSource {
  /** Encrypts and decrypts the events. */
  PayloadCipher cipher();

  /** Opens the old swarm's events; {@code workDir}, for temporary files, must not exist yet. */
  EventSource events(Config rootConfig, Path workDir) throws IOException;

  NodeKeys createKeys(Path restoredDir, SecureRandom random) throws IOException;

  /** The last log lines of failed tasks, encrypted with the old swarm's cipher. */
  default List<String> failedTaskOutput() throws IOException {
    return List.of();
  }

  /** Whether the source has the keys for the encrypted values inside its events. */
  boolean hasOldKeys();
}
