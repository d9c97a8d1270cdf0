package io.skep.testbed.csi;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.testbed.Machine;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The driver as a managed plugin. The plugin relays its socket to the test JVM, and offers a shell
 * on a second one, so that mounts are made inside it and reach the host as those of a real driver.
 */
final class Plugin {

  static final String PROPAGATED = "/data/published";

  private static final String DONE = "done\n";

  private Plugin() {}

  /** Creates and enables the plugin; it sees the folder of {@code socket} under the same path. */
  static Mounter install(Machine host, String name, Path socket) {
    Path shell = socket.resolveSibling(host.name() + ".shell");
    try {
      Path folder = Files.createTempDirectory(host.folder(), "plugin-");
      List<String> make = List.of("sh", "src/test/resources/csi/make.sh", folder.toString());
      Ran.of(make).orThrow();
      Files.writeString(folder.resolve("config.json"), config(socket, shell));
      host.docker().ok("plugin", "create", name, folder.toString());
      host.docker().ok("plugin", "enable", name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new HostMounter(host, script -> run(shell, script));
  }

  private static String config(Path socket, Path shell) {
    return """
      {
        "description": "A CSI driver for tests",
        "entrypoint": ["/bin/sh", "/bin/relay.sh", "%1$s", "%2$s"],
        "interface": {
          "socket": "csi.sock",
          "types": ["docker.csicontroller/1.0", "docker.csinode/1.0"]
        },
        "linux": {"capabilities": ["CAP_SYS_ADMIN"]},
        "mounts": [{"type": "bind", "source": "%3$s", "destination": "%3$s", "options": ["bind"]}],
        "propagatedMount": "%4$s"
      }
      """
        .formatted(socket, shell, socket.getParent(), PROPAGATED);
  }

  private static void run(Path shell, String script) {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(shell))) {
      String whole = "exec 2>&1; set -e\n" + script + "\necho done; exit\n";
      Channels.newOutputStream(channel).write(whole.getBytes(UTF_8));
      String output = new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
      if (!output.endsWith(DONE)) {
        throw new IllegalStateException(script + " -> " + output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
