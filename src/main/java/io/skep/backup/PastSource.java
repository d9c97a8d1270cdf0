package io.skep.backup;

import com.typesafe.config.Config;
import io.skep.journal.PayloadCipher;
import io.skep.journal.copy.EventSource;
import io.skep.node.NodeKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/** What a swarm is restored from. */
interface PastSource {
  /** Encrypts and decrypts the events. */
  PayloadCipher cipher();

  /**
   * The old swarm's events.
   *
   * @param all the complete configuration
   * @param work a directory for temporary files, which does not exist
   */
  EventSource events(Config all, Path work) throws IOException;

  /** Creates the keys of the restored swarm, which is in this directory. */
  NodeKeys keysFor(Path restored, SecureRandom random) throws IOException;

  /** The last output of failed tasks, encrypted with the old swarm's cipher. */
  default List<String> output() throws IOException {
    return List.of();
  }

  /** Whether these keys open what the old swarm has encrypted within its events. */
  boolean hasOldKeys();
}
