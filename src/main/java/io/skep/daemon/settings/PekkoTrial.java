package io.skep.daemon.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.skep.node.StartupException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;

/**
 * Validates Pekko's settings by starting a throw-away actor system, because only Pekko knows which
 * classes, dispatchers and values it accepts.
 */
final class PekkoTrial {
  private static final List<String> PLUGINS =
      List.of("skep.raft-journal", "skep.raft-snapshots", "skep.cassandra-journal");

  private PekkoTrial() {}

  /**
   * Does nothing if Pekko's settings are the defaults.
   *
   * @throws StartupException with the lines that were changed, and Pekko's reason
   */
  static void run(Config all, Config defaults) {
    Config wiring = ConfigFactory.parseResources("skep-plugins.conf");
    String changed =
        all.entrySet().stream()
            .filter(each -> each.getKey().startsWith("pekko.") || wiring.hasPath(each.getKey()))
            .filter(each -> isChanged(each, defaults))
            .map(each -> each.getValue().origin().description() + ": " + each.getKey())
            .sorted()
            .collect(Collectors.joining(", "));
    if (changed.isEmpty()) {
      return;
    }
    try {
      start(all);
    } catch (Exception refused) { // Scala throws checked exceptions without declaring them.
      throw new StartupException(changed + " (Pekko does not start: " + refused + ")", refused);
    }
  }

  private static boolean isChanged(Map.Entry<String, ConfigValue> given, Config defaults) {
    return !defaults.hasPath(given.getKey())
        || !defaults.getValue(given.getKey()).equals(given.getValue());
  }

  private static void start(Config all) throws ClassNotFoundException {
    // The local provider opens no port.
    Config local = ConfigFactory.parseString("pekko.actor.provider = local").withFallback(all);
    ActorSystem system = ActorSystem.create("trial", local);
    try {
      var _ = SerializationExtension.get(system);
      for (String plugin : PLUGINS) {
        var _ = Class.forName(all.getString(plugin + ".class"));
        var _ = system.dispatchers().lookup(all.getString(plugin + ".plugin-dispatcher"));
      }
    } finally {
      var _ = system.terminate();
    }
  }
}
