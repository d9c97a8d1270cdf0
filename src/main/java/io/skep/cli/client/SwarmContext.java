package io.skep.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.tunnel.SshAddress;
import io.skep.files.AtomicFile;
import io.skep.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A Docker context that {@code skep setup} has made. Docker's clients use its first host, and keep
 * the other fields among its metadata.
 *
 * @param swarm the ID of its swarm
 * @param hosts at least one, the managers first
 */
public record SwarmContext(String name, String swarm, List<Host> hosts) {
  private static final String FIELD = "io.skep";

  /** How many hosts are tried after the first. A swarm seldom has more than seven managers. */
  private static final int MAX_OTHERS = 6;

  /** The login of a node, with the node's ID. */
  public record Host(SshAddress address, String node) {}

  /** Copies the list. */
  public SwarmContext {
    hosts = List.copyOf(hosts);
  }

  /** Whether Docker takes a text as the name of a new context. */
  public static boolean isName(String name) {
    return name.matches("[a-zA-Z0-9][a-zA-Z0-9_.+-]{1,127}") && !name.equals("default");
  }

  /** Returns the context with a name; empty if there is none, or if it is an ordinary one. */
  public static Optional<SwarmContext> find(DockerConfig config, String name) {
    return read(config.contextFile(name));
  }

  /** Returns the names of all such contexts, sorted. */
  public static List<String> names(DockerConfig config) {
    try (Stream<Path> folders = Files.list(config.folder().resolve("contexts/meta"))) {
      return folders
          .flatMap(folder -> read(folder.resolve("meta.json")).stream())
          .map(SwarmContext::name)
          .sorted()
          .toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  /** A context that was pointed at an unknown host since is an ordinary one. */
  private static Optional<SwarmContext> read(Path file) {
    JsonNode meta;
    try {
      meta = DockerConfig.read(file);
    } catch (IOException damaged) {
      return Optional.empty();
    }
    JsonNode own = meta.path("Metadata").path(FIELD);
    Optional<SshAddress> first = SshAddress.parse(meta.at("/Endpoints/docker/Host").asText());
    List<Host> hosts =
        own.path("hosts")
            .valueStream()
            .flatMap(
                host ->
                    SshAddress.parseLogin(host.path("login").asText()).stream()
                        .map(address -> new Host(address, host.path("node").asText())))
            .sorted(Comparator.comparing(host -> !first.equals(Optional.of(host.address()))))
            .toList();
    return hosts.isEmpty() || !first.equals(Optional.of(hosts.getFirst().address()))
        ? Optional.empty()
        : Optional.of(
            new SwarmContext(meta.path("Name").asText(), own.path("swarm").asText(), hosts));
  }

  List<SshAddress> others() {
    return hosts.stream().skip(1).limit(MAX_OTHERS).map(Host::address).toList();
  }

  /** Creates or updates the context. It does not become the current one. */
  public void save(DockerConfig config) throws IOException {
    Path file = config.contextFile(name);
    ObjectNode meta = DockerConfig.read(file).put("Name", name);
    ObjectNode metadata = meta.withObjectProperty("Metadata");
    if (metadata.path("Description").asText().isEmpty()) {
      metadata.put("Description", "Skep swarm");
    }
    ArrayNode list = metadata.putObject(FIELD).put("swarm", swarm).putArray("hosts");
    hosts.forEach(
        host -> list.addObject().put("login", host.address().login()).put("node", host.node()));
    meta.withObject("/Endpoints/docker")
        .put("Host", "ssh://" + hosts.getFirst().address().login())
        .put("SkipTLSVerify", false);
    Files.createDirectories(Directories.parent(file));
    AtomicFile.replace(file, meta.toString().getBytes(UTF_8), AtomicFile.PUBLIC);
  }
}
