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

/** Validates Pekko's settings in a throw-away actor system, as only Pekko knows what is valid. */
final class PekkoConfigCheck {
  private static final List<String> PLUGINS =
      List.of("skep.raft-journal", "skep.raft-snapshots", "skep.cassandra-journal");

  private PekkoConfigCheck() {}

  /** Throws {@link StartupException} naming the changed settings if Pekko rejects them. */
  static void run(Config config, Config defaults) {
    Config pluginConfig = ConfigFactory.parseResources("skep-plugins.conf");
    String changed =
        config.entrySet().stream()
            .filter(
                each -> each.getKey().startsWith("pekko.") || pluginConfig.hasPath(each.getKey()))
            .filter(each -> isChanged(each, defaults))
            .map(each -> each.getValue().origin().description() + ": " + each.getKey())
            .sorted()
            .collect(Collectors.joining(", "));
    if (changed.isEmpty()) {
      return;
    }
    try {
      start(config);
    } catch (Exception failure) { // Scala throws checked exceptions without declaring them.
      throw new StartupException(changed + " (Pekko does not start: " + failure + ")", failure);
    }
  }

  private static boolean isChanged(Map.Entry<String, ConfigValue> entry, Config defaults) {
    return !defaults.hasPath(entry.getKey())
        || !defaults.getValue(entry.getKey()).equals(entry.getValue());
  }

  private static void start(Config config) throws ClassNotFoundException {
    // The local provider opens no port.
    Config local = ConfigFactory.parseString("pekko.actor.provider = local").withFallback(config);
    ActorSystem system = ActorSystem.create("trial", local);
    try {
      var _ = SerializationExtension.get(system);
      for (String plugin : PLUGINS) {
        var _ = Class.forName(config.getString(plugin + ".class"));
        var _ = system.dispatchers().lookup(config.getString(plugin + ".plugin-dispatcher"));
      }
    } finally {
      var _ = system.terminate();
    }
  }
}
