package io.skep.migration;

import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StartAfter;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Healthcheck;
import io.skep.model.volume.ClusterMount;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Infers a start order for imported services, because Docker Swarm records none. A service waits
 * for a database or stateful service that shares a network with it, and that it probably uses.
 */
final class StartDependencies {
  private static final Pattern DATABASE_IMAGE =
      Pattern.compile(
          "(.*-)?(postgres(ql)?|postgis|pgvector|timescaledb|mysql|mariadb|percona|mssql|mongo(db)?"
              + "|redis|valkey|keydb|memcached|elasticsearch|opensearch|cassandra|scylla|couchdb"
              + "|clickhouse|influxdb|cockroach|neo4j|etcd|zookeeper|kafka|rabbitmq|nats|minio)"
              + "(-(server|ha|galera|stack))?");

  /** A service waits only for one of the same kind, or of a kind that is listed later. */
  private enum Kind {
    STATELESS,
    STATEFUL,
    DATABASE
  }

  /**
   * The facts about a service from which its dependencies are inferred: its lower-case DNS {@code
   * names} by network, and the possible host names in its command, environment and configs.
   */
  private record ServiceFacts(
      String name,
      Kind kind,
      boolean hasWebPort,
      Map<String, List<String>> names,
      Set<String> hostWords) {

    boolean sharesNetwork(ServiceFacts other) {
      return !name.equals(other.name) && names.keySet().stream().anyMatch(other.names::containsKey);
    }

    boolean mentions(ServiceFacts other) {
      return sharesNetwork(other)
          && names.keySet().stream()
              .flatMap(network -> other.names.getOrDefault(network, List.of()).stream())
              .anyMatch(hostWords::contains);
    }
  }

  private final SortedMap<String, List<String>> dependencies = new TreeMap<>();

  StartDependencies(Inventory source, Predicate<Inventory.Service> willRun) {
    List<ServiceFacts> all =
        source.services().entrySet().stream()
            .map(it -> factsOf(it.getKey(), it.getValue(), source))
            .toList();
    List<ServiceFacts> servers =
        all.stream()
            .filter(each -> each.kind != Kind.STATELESS)
            .filter(each -> willRun.test(Objects.requireNonNull(source.services().get(each.name))))
            .toList();
    for (ServiceFacts client : all) {
      boolean mentionsNoService = all.stream().noneMatch(client::mentions);
      dependencies.put(
          client.name,
          servers.stream()
              .filter(
                  server ->
                      client.sharesNetwork(server) && needs(client, server, mentionsNoService))
              .map(ServiceFacts::name)
              .toList());
    }
  }

  /** Returns the services that must run first. Services in a dependency cycle start together. */
  List<String> of(String service) {
    return dependencies.getOrDefault(service, List.of()).stream()
        .filter(server -> !reaches(server, service))
        .limit(StartAfter.MAX_SERVICES)
        .toList();
  }

  private boolean reaches(String from, String to) {
    Set<String> seen = new HashSet<>();
    Deque<String> pending = new ArrayDeque<>(List.of(from));
    while (!pending.isEmpty()) {
      dependencies.getOrDefault(pending.pop(), List.of()).stream()
          .filter(seen::add)
          .forEach(pending::push);
    }
    return seen.contains(to);
  }

  /**
   * Whether a client waits for a server on its network. A database's address may be hidden in a
   * secret or an image, so all its neighbours but other databases wait. The rule for other servers
   * is stricter, because such a server may itself need the client in order to become healthy.
   */
  private static boolean needs(
      ServiceFacts client, ServiceFacts server, boolean mentionsNoService) {
    if (server.kind == Kind.DATABASE) {
      return client.kind != Kind.DATABASE || client.mentions(server);
    }
    return client.kind != Kind.DATABASE
        && !server.mentions(client)
        && (client.mentions(server)
            || (client.kind == Kind.STATELESS && mentionsNoService && !server.hasWebPort));
  }

  private static ServiceFacts factsOf(String name, Inventory.Service service, Inventory source) {
    ServiceSpec spec = ServiceCopy.of(service, source);
    Optional<TaskSpec> task = Optional.ofNullable(spec.taskTemplate());
    Map<String, List<String>> names = new TreeMap<>();
    for (NetworkAttachment network : task.map(TaskSpec::networks).orElse(List.of())) {
      names.put(
          String.valueOf(network.target()),
          Stream.concat(Stream.of(name), Stream.ofNullable(network.aliases()).flatMap(List::stream))
              .map(each -> each.toLowerCase(Locale.ROOT))
              .toList());
    }
    return new ServiceFacts(
        name,
        kind(spec),
        service.ports().stream()
            .map(PortConfig::publishedPort)
            .anyMatch(it -> it == 80 || it == 443),
        names,
        task.map(TaskSpec::containerSpec).stream()
            .flatMap(container -> texts(container, source))
            .flatMap(StartDependencies::hostWords)
            .collect(Collectors.toSet()));
  }

  /** A database image counts as a database unless it only runs a client or a backup script. */
  private static Kind kind(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    boolean keepsData =
        task != null
            && ((spec.writesToStorage() && !LocalVolumes.volumesAndWritablePaths(task).isEmpty())
                || ClusterMount.of(task).stream().anyMatch(ClusterMount::writes));
    Optional<ContainerSpec> container = Optional.ofNullable(task).map(TaskSpec::containerSpec);
    String program =
        container.stream()
            .flatMap(it -> Stream.concat(list(it.command()), list(it.args())))
            .findFirst()
            .orElse("");
    boolean isServer =
        spec.writesToStorage() || !program.matches("(.*/)?((ba)?sh|sleep|tail|crond?)");
    String image = spec.image().replaceFirst("@.*", "").replaceAll(".*/|:[^/]*$", "");
    if (isServer && DATABASE_IMAGE.matcher(image).matches()) {
      return Kind.DATABASE;
    }
    return keepsData ? Kind.STATEFUL : Kind.STATELESS;
  }

  private static Stream<String> texts(ContainerSpec container, Inventory source) {
    Stream<String> configs =
        list(container.configs())
            .flatMap(it -> Stream.ofNullable(source.configs().get(String.valueOf(it.configName()))))
            .map(
                it ->
                    new String(Base64.getDecoder().decode(it.data()), StandardCharsets.ISO_8859_1));
    Healthcheck check = container.healthcheck();
    return Stream.of(
            list(container.command()),
            list(container.args()),
            list(container.env()).map(variable -> variable.substring(variable.indexOf('=') + 1)),
            list(check == null ? null : check.test()),
            configs)
        .flatMap(texts -> texts);
  }

  /** Returns the host names in a text, and their parts, as in {@code tasks.db}. */
  private static Stream<String> hostWords(String text) {
    return Stream.of(text.toLowerCase(Locale.ROOT).split("[^a-z0-9_.-]+", -1))
        .flatMap(word -> Stream.concat(Stream.of(word), Stream.of(word.split("\\.", -1))));
  }

  private static <T> Stream<T> list(@Nullable List<T> items) {
    return items == null ? Stream.empty() : items.stream();
  }
}
