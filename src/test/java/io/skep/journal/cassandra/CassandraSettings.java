package io.skep.journal.cassandra;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/** Configurations for actor systems with a journal in the Cassandra of a test. */
public final class CassandraSettings {
  private static final AtomicInteger KEYSPACES = new AtomicInteger();

  private CassandraSettings() {}

  /** Returns a new keyspace for one test. */
  public static String keyspace() {
    return "t" + ProcessHandle.current().pid() + "_" + KEYSPACES.incrementAndGet();
  }

  /** Returns the settings for this server and this keyspace, which is created if it is missing. */
  public static Config own(CassandraServer server, String keyspace) {
    return ConfigFactory.parseString(lines(server, keyspace));
  }

  static String lines(CassandraServer server, String keyspace) {
    return """
        skep.journal = cassandra
        skep.cassandra.contact-points = ["%s"]
        skep.cassandra.keyspace = "%s"
        skep.cassandra.create-schema = on
        skep.cassandra.replication-factor = 1
        """
        .formatted(server.contactPoint(), keyspace);
  }

  /** Returns a complete configuration, with a new directory for elections. */
  static Config whole(CassandraServer server, String keyspace) {
    return whole(server, keyspace, directory());
  }

  static Config whole(CassandraServer server, String keyspace, Path directory) {
    return CassandraConfig.withPluginSettings(
        ConfigFactory.parseString(
                """
                pekko.actor.allow-java-serialization = on
                pekko.actor.warn-about-java-serializer-usage = off
                skep.raft-journal.dir = "%s"
                """
                    .formatted(directory))
            .withFallback(own(server, keyspace))
            .withFallback(ConfigFactory.load()));
  }

  static Path directory() {
    try {
      return Files.createTempDirectory("skep-elections");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
