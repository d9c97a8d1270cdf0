package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the engine's DNS server from answering with addresses in the gateway network ({@code
 * docker_gwbridge}). That server knows the name, short ID and host name of every container there,
 * regardless of overlay, and prefers that network to internal ones. But it skips a network if the
 * queried name is a link alias of the querying endpoint. So each endpoint gets a mask, a link to a
 * nonexistent container, for each such name. Masks matter only just after a container starts, until
 * its queries are redirected to this node's DNS server.
 *
 * <p>Callers hold the lock of {@link ManagedNetworks}.
 */
final class GatewayMasks {
  private static final String MASK_LINK_PREFIX = "skep-masked:";
  private static final Pattern VALID_NAME = Pattern.compile("[\\w.-]+");

  /** How long the container list is cached. Containers that this node connects are added to it. */
  private static final Duration CACHE_TTL = Duration.ofSeconds(2);

  /** Few programs look up generated names at startup, and each mask enlarges new containers. */
  private static final int MAX_GENERATED_NAMES = 200;

  private static final String MEMBER_FILTERS =
      "{\"network\":[\""
          + OverlayNames.GATEWAY_BRIDGE
          + "\",\""
          + OverlayJson.MESH_NETWORK
          + "\"]}";

  /** A container in the gateway network. The ID is empty until the container has been created. */
  private record Member(String name, String id, String hostname, boolean isTask) {
    String shortId() {
      return id.substring(0, Math.min(12, id.length()));
    }

    Stream<String> userChosenNames() {
      return Stream.of(isTask ? "" : name, hostname.equals(shortId()) ? "" : hostname);
    }

    Stream<String> generatedNames() {
      return Stream.of(isTask ? name : "", shortId());
    }
  }

  private final EngineApi api;

  /** Keyed by container name, newest first. */
  private SequencedMap<String, Member> members = new LinkedHashMap<>();

  private List<String> pendingHostnames = List.of();
  private long listedAtNanos = System.nanoTime() - CACHE_TTL.toNanos();

  GatewayMasks(EngineApi api) {
    this.api = api;
  }

  /** Records a task whose container is about to be created. */
  void recordTask(String name, String hostname) {
    refresh();
    members.putFirst(name, new Member(name, "", hostname, true));
  }

  /** Sets the host names of all tasks assigned to this node, with or without a container. */
  void setPendingHostnames(List<String> hostnames) {
    pendingHostnames = List.copyOf(hostnames);
  }

  /** Records a container, given the response of {@code /containers/ID/json}. */
  void recordContainer(JsonNode container) {
    refresh();
    Member member = parseMember(container);
    members.putFirst(member.name(), member);
  }

  private static Member parseMember(JsonNode container) {
    return new Member(
        container.path("Name").asText().replaceFirst("^/", ""),
        container.path("Id").asText(),
        container.at("/Config/Hostname").asText(),
        container.at("/Config/Labels").has(TaskLabels.TASK_ID));
  }

  private void refresh() {
    if (System.nanoTime() - listedAtNanos < CACHE_TTL.toNanos()) {
      return;
    }
    SequencedMap<String, Member> current = new LinkedHashMap<>();
    for (JsonNode each :
        api.get("/containers/json", QueryString.of("all", 1).and("filters", MEMBER_FILTERS))) {
      if (!EngineNetworks.isEndedTask(each)) {
        NetworkEngine.ListedContainer container = ContainerReader.parseListed(each);
        Optional.ofNullable(members.get(container.name()))
            .filter(known -> known.id().equals(container.id()))
            .or(
                () ->
                    api.find("/containers/" + container.id() + "/json")
                        .map(GatewayMasks::parseMember))
            .ifPresent(member -> current.put(member.name(), member));
      }
    }
    members = current;
    listedAtNanos = System.nanoTime();
  }

  void addMasksTo(ObjectNode endpoint) {
    Stream<String> generated = members.values().stream().flatMap(Member::generatedNames);
    links(Stream.concat(userChosenNames(), generated.limit(MAX_GENERATED_NAMES)))
        .forEach(endpoint.putArray("Links")::add);
  }

  /** Whether an endpoint is missing the mask for a name that a user has chosen. */
  boolean isOutdated(JsonNode endpoint) {
    Set<String> existing =
        endpoint.path("Links").valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    return !links(userChosenNames()).allMatch(existing::contains);
  }

  /** Returns user-chosen names as given, lower and upper case: links match case, DNS does not. */
  private Stream<String> userChosenNames() {
    return Stream.concat(
            members.values().stream().flatMap(Member::userChosenNames), pendingHostnames.stream())
        .flatMap(
            name -> Stream.of(name, name.toLowerCase(Locale.ROOT), name.toUpperCase(Locale.ROOT)));
  }

  private static Stream<String> links(Stream<String> names) {
    return names
        .filter(name -> VALID_NAME.matcher(name).matches())
        .distinct()
        .map(name -> MASK_LINK_PREFIX + name);
  }
}
