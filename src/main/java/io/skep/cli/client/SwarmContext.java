package io.skep.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.tunnel.SshAddress;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A Docker context created by {@code skep setup}. Docker's clients connect to its first host. Its
 * metadata stores the swarm's ID and the hosts: at least one, the managers first.
 */
public record SwarmContext(String name, String swarmId, List<Host> hosts) {
  private static final String METADATA_KEY = "io.skep";

  /** How many hosts are tried after the first. A swarm seldom has more than seven managers. */
  private static final int MAX_FALLBACK_HOSTS = 6;

  public record Host(SshAddress address, String nodeId) {}

  public SwarmContext {
    hosts = List.copyOf(hosts);
  }

  public static boolean isValidName(String name) {
    return name.matches("[a-zA-Z0-9][a-zA-Z0-9_.+-]{1,127}") && !name.equals("default");
  }

  /** Returns the named context; empty unless it exists and {@code skep setup} created it. */
  public static Optional<SwarmContext> find(DockerConfig config, String name) {
    return read(config.contextFile(name));
  }

  /** Returns the sorted names of all contexts that {@code skep setup} created. */
  public static List<String> names(DockerConfig config) {
    try (Stream<Path> directories = Files.list(config.directory().resolve("contexts/meta"))) {
      return directories
          .flatMap(directory -> read(directory.resolve("meta.json")).stream())
          .map(SwarmContext::name)
          .sorted()
          .toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  /** Reads meta.json; empty also if the endpoint was changed to a host not in the list. */
  private static Optional<SwarmContext> read(Path file) {
    JsonNode meta;
    try {
      meta = DockerConfig.read(file);
    } catch (IOException damaged) {
      return Optional.empty();
    }
    JsonNode skepMetadata = meta.path("Metadata").path(METADATA_KEY);
    Optional<SshAddress> first = SshAddress.parse(meta.at("/Endpoints/docker/Host").asText());
    List<Host> hosts =
        skepMetadata
            .path("hosts")
            .valueStream()
            .flatMap(
                host ->
                    SshAddress.parseUserAndHost(host.path("login").asText()).stream()
                        .map(address -> new Host(address, host.path("node").asText())))
            .sorted(Comparator.comparing(host -> !first.equals(Optional.of(host.address()))))
            .toList();
    return hosts.isEmpty() || !first.equals(Optional.of(hosts.getFirst().address()))
        ? Optional.empty()
        : Optional.of(
            new SwarmContext(
                meta.path("Name").asText(), skepMetadata.path("swarm").asText(), hosts));
  }

  List<SshAddress> fallbackHosts() {
    return hosts.stream().skip(1).limit(MAX_FALLBACK_HOSTS).map(Host::address).toList();
  }

  /** Creates or updates the context. It does not become the current one. */
  public void save(DockerConfig config) throws IOException {
    Path file = config.contextFile(name);
    ObjectNode meta = DockerConfig.read(file).put("Name", name);
    ObjectNode metadata = meta.withObjectProperty("Metadata");
    if (metadata.path("Description").asText().isEmpty()) {
      metadata.put("Description", "Skep swarm");
    }
    ArrayNode list = metadata.putObject(METADATA_KEY).put("swarm", swarmId).putArray("hosts");
    hosts.forEach(
        host ->
            list.addObject().put("login", host.address().userAndHost()).put("node", host.nodeId()));
    meta.withObject("/Endpoints/docker")
        .put("Host", "ssh://" + hosts.getFirst().address().userAndHost())
        .put("SkipTLSVerify", false);
    Files.createDirectories(Directories.parent(file));
    AtomicFile.replace(file, meta.toString().getBytes(UTF_8), AtomicFile.PUBLIC);
  }
}
