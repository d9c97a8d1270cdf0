package io.skep.agent.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.protocol.AssignedTask;
import java.util.Map;
import java.util.TreeMap;

/** The labels of task containers, including Docker Swarm's, and of networks that a node creates. */
public final class TaskLabels {
  public static final String NODE_ID = "com.docker.swarm.node.id";
  public static final String SERVICE_ID = "com.docker.swarm.service.id";
  public static final String SERVICE_NAME = "com.docker.swarm.service.name";

  /** Marks a task's container; its value is empty. */
  public static final String TASK = "com.docker.swarm.task";

  public static final String TASK_ID = "com.docker.swarm.task.id";

  /** The task's name, which is also the container's. */
  public static final String TASK_NAME = "com.docker.swarm.task.name";

  /** On a network that a node has created for its tasks: the network's ID in the swarm. */
  public static final String NETWORK_ID = "io.skep.network.id";

  /** On such a network: the name of the config-only network that it was created from, if any. */
  public static final String NETWORK_CONFIG = "io.skep.network.config-from";

  /**
   * On an overlay without an address on the host: whether the user made it internal. The engine
   * sees all such overlays as internal.
   */
  public static final String NETWORK_INTERNAL = "io.skep.network.internal";

  /** On an IPv6 network: the host had IPv6 forwarding off before the swarm needed it. */
  public static final String NETWORK_FORWARDING_OFF = "io.skep.network.no-router";

  /** On an overlay that was renamed to avoid a local network's name: its name in the swarm. */
  public static final String NETWORK_NAME = "io.skep.network.name";

  /** On a {@code docker_gwbridge} that replaces an existing one: its old settings, as JSON. */
  public static final String NETWORK_OLD_SETTINGS = "io.skep.network.original";

  /** On a container in overlay networks: the address of the node's DNS server. */
  public static final String DNS_SERVER = "io.skep.resolver";

  /**
   * On a standalone container created in the swarm's networks: the key by which the managers know
   * it, because the container had no ID yet when they registered it.
   */
  public static final String STANDALONE_KEY = "io.skep.container";

  /** On a container in overlay networks: the name servers that the user requested. */
  public static final String NAME_SERVERS = "io.skep.dns";

  /** The ids of the cluster volumes that the container mounts, separated by commas. */
  public static final String CLUSTER_VOLUMES = "io.skep.cluster-volumes";

  /** The containers whose namespaces the container shares, separated by commas. */
  public static final String NAMESPACES = "io.skep.namespaces";

  /** The spec's image name and force-update count; later tasks that match reuse the same image. */
  public static final String KEPT_IMAGE = "io.skep.kept-image";

  /** The name that Compose would give the container. */
  public static final String COMPOSE_NAME = ComposeService.NAME_LABEL;

  /** Marks a container that behaves as under Compose: {@code docker stop} keeps it stopped. */
  public static final String AS_COMPOSE = "io.skep.as-compose";

  /** Marks a container to which its service's name resolves directly, without a virtual IP. */
  public static final String OWN_ADDRESS = "io.skep.own-address";

  /** Set only by {@link #withCurrentTask}: the task for which a reused container was created. */
  public static final String FIRST_TASK_ID = "first-task.id";

  private TaskLabels() {}

  /**
   * Returns a container's labels with the ID and name of its current task. Labels are immutable, so
   * a container that a later task of the same replica reuses is only renamed; the name has the ID.
   */
  public static Map<String, String> withCurrentTask(String container, Map<String, String> labels) {
    Map<String, String> current = new TreeMap<>(labels);
    current.remove(FIRST_TASK_ID); // It is used in a host path, so no spec or image may set it.
    String firstTaskName = labels.getOrDefault(TASK_NAME, "");
    String slotPrefix = firstTaskName.substring(0, firstTaskName.lastIndexOf('.') + 1);
    if (slotPrefix.isEmpty()
        || container.equals(firstTaskName)
        || !labels.containsKey(ComposeService.LABEL) // Only services from Compose reuse containers.
        || !container.startsWith(slotPrefix)
        || !container.substring(slotPrefix.length()).matches("[a-z0-9]+")) {
      return current;
    }
    current.put(FIRST_TASK_ID, firstTaskName.substring(slotPrefix.length()));
    current.put(TASK_ID, container.substring(slotPrefix.length()));
    current.put(TASK_NAME, container);
    return current;
  }

  /** Like the other overload, for a container's name and labels in the engine's JSON. */
  public static Map<String, String> withCurrentTask(JsonNode name, JsonNode labels) {
    Map<String, String> all = new TreeMap<>();
    labels.properties().forEach(label -> all.put(label.getKey(), label.getValue().asText()));
    return withCurrentTask(name.asText().replaceFirst("^/", ""), all);
  }

  /** Returns the ID of the container's current task; empty if it belongs to no task. */
  public static String taskId(JsonNode name, JsonNode labels) {
    return withCurrentTask(name, labels).getOrDefault(TASK_ID, "");
  }

  /** Returns the labels of a task's container: those of the spec, overridden by Swarm's. */
  public static Map<String, String> of(AssignedTask task, ContainerSpec spec) {
    Map<String, String> labels = new TreeMap<>(ProjectLabels.ofContainer(task));
    Map<String, String> specLabels = spec.labels();
    if (specLabels != null) {
      labels.putAll(specLabels);
    }
    labels.remove(CLUSTER_VOLUMES);
    task.dependencies()
        .volumes()
        .forEach(it -> labels.merge(CLUSTER_VOLUMES, it.id().value(), (a, b) -> a + "," + b));
    if (task.dependencies().asCompose()) {
      labels.put(AS_COMPOSE, "");
    }
    if (task.dependencies().ownAddress()) {
      labels.put(OWN_ADDRESS, "");
    }
    labels.put(NODE_ID, task.nodeId().value());
    labels.put(SERVICE_ID, task.serviceId().value());
    labels.put(SERVICE_NAME, task.serviceName());
    labels.put(TASK, "");
    labels.put(TASK_ID, task.id().value());
    labels.put(TASK_NAME, task.name());
    return labels;
  }
}
