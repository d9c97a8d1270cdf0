package io.skep.daemon.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Updates the names of moved classes in old settings files. Earlier releases invited users to copy
 * their whole {@code reference.conf}, which names the classes of Pekko plugins.
 */
final class MovedClasses {
  private static final Map<String, String> CURRENT_NAMES =
      Map.of(
          "io.skep.journal.RaftWriteJournal", "io.skep.journal.raft.RaftWriteJournal",
          "io.skep.journal.RaftSnapshotStore", "io.skep.journal.raft.RaftSnapshotStore",
          "io.skep.kernel.Recorded", "io.skep.model.Recorded",
          "io.skep.cassandra.CassandraWriteJournal",
              "io.skep.journal.cassandra.CassandraWriteJournal",
          "io.skep.cassandra.SealedSerializer", "io.skep.journal.cassandra.SealedSerializer",
          "io.skep.cassandra.SealedEvent", "io.skep.journal.cassandra.SealedEvent",
          "io.skep.cassandra.SealedSnapshot", "io.skep.journal.cassandra.SealedSnapshot");

  private MovedClasses() {}

  /** Replaces old names in values, and in the keys of serialization bindings. */
  static Config withCurrentNames(Config config) {
    Config result = config;
    for (Map.Entry<String, ConfigValue> entry : config.entrySet()) {
      ConfigValue value = entry.getValue();
      List<String> path = new ArrayList<>(ConfigUtil.splitPath(entry.getKey()));
      String newKey = CURRENT_NAMES.get(path.getLast());
      String newValue = CURRENT_NAMES.get(text(value));
      if (newKey != null) {
        path.set(path.size() - 1, newKey);
        result = result.withoutPath(entry.getKey()).withValue(ConfigUtil.joinPath(path), value);
      } else if (newValue != null) {
        result =
            result.withValue(
                entry.getKey(), ConfigValueFactory.fromAnyRef(newValue).withOrigin(value.origin()));
      }
    }
    return result;
  }

  private static String text(ConfigValue value) {
    try {
      return String.valueOf(value.unwrapped());
    } catch (ConfigException.NotResolved unresolved) {
      return "";
    }
  }
}
