package io.skep.agent.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.protocol.AssignedTask;
import java.util.Map;
import java.util.TreeMap;

/** Labels of tasks' containers, the same as in Docker Swarm, and of networks created for tasks. */
public final class TaskLabels {
  /** The node's id. */
  public static final String NODE_ID = "com.docker.swarm.node.id";

  /** The service's id. */
  public static final String SERVICE_ID = "com.docker.swarm.service.id";

  /** The service's name. */
  public static final String SERVICE_NAME = "com.docker.swarm.service.name";

  /** Marks a task's container; its value is empty. */
  public static final String TASK = "com.docker.swarm.task";

  /** The task's id. */
  public static final String TASK_ID = "com.docker.swarm.task.id";

  /** The task's name, which is also the container's. */
  public static final String TASK_NAME = "com.docker.swarm.task.name";

  /** On a network that a node has created for its tasks: the id of the swarm's network. */
  public static final String NETWORK_ID = "io.skep.network.id";

  /** On such a network: the name of the configuration network that it was created from, if any. */
  public static final String NETWORK_CONFIG = "io.skep.network.config-from";

  /**
   * On an overlay without an address on the host: whether its user made it internal. To the engine,
   * all of them are.
   */
  public static final String NETWORK_INTERNAL = "io.skep.network.internal";

  /** On a network with IPv6: the host forwarded no IPv6 packets before the swarm needed that. */
  public static final String NETWORK_NO_ROUTER = "io.skep.network.no-router";

  /** On an overlay whose name another network of the engine has: its name in the swarm. */
  public static final String NETWORK_NAME = "io.skep.network.name";

  /** On a gateway network that stands for one that the engine had: the settings of that one. */
  public static final String NETWORK_ORIGINAL = "io.skep.network.original";

  /** On a container in overlay networks: the address at which it asks the node for names. */
  public static final String RESOLVER = "io.skep.resolver";

  /**
   * On a plain container that was created in networks of the swarm: the key by which the managers
   * know it, as it had no id yet.
   */
  public static final String CONTAINER = "io.skep.container";

  /** On a container in overlay networks: the name servers that its user asked for. */
  public static final String NAME_SERVERS = "io.skep.dns";

  /** The ids of the cluster volumes that the container mounts, separated by commas. */
  public static final String VOLUMES = "io.skep.cluster-volumes";

  /** The containers in whose namespaces the container lives, separated by commas. */
  public static final String NAMESPACES = "io.skep.namespaces";

  /** On a container whose service keeps its image: the name, and the count of forced updates. */
  public static final String KEPT_IMAGE = "io.skep.kept-image";

  /** The name that Compose would give the container. */
  public static final String COMPOSE_NAME = ComposeService.NAME_LABEL;

  /** Marks a container that was created under {@link io.skep.model.Default#COMPOSE_CONTAINERS}. */
  public static final String AS_COMPOSE = "io.skep.as-compose";

  /** Marks a container that the name of its service leads to directly, without a virtual IP. */
  public static final String OWN_ADDRESS = "io.skep.own-address";

  /** Only in the result of {@link #current}: the task for which a reused container was created. */
  public static final String FIRST_TASK_ID = "first-task.id";

  private TaskLabels() {}

  /**
   * Returns the labels of a container with the ID and the name of the task that has it now. Labels
   * cannot change, so a container that a later task of its slot reuses only gets that task's name.
   */
  public static Map<String, String> current(String container, Map<String, String> labels) {
    Map<String, String> current = new TreeMap<>(labels);
    current.remove(FIRST_TASK_ID); // It names a folder of the node, so no spec or image may set it.
    String first = labels.getOrDefault(TASK_NAME, "");
    String slot = first.substring(0, first.lastIndexOf('.') + 1);
    if (slot.isEmpty()
        || container.equals(first)
        || !labels.containsKey(ComposeService.LABEL)
        || !container.startsWith(slot)
        || !container.substring(slot.length()).matches("[a-z0-9]+")) {
      return current;
    }
    current.put(FIRST_TASK_ID, first.substring(slot.length()));
    current.put(TASK_ID, container.substring(slot.length()));
    current.put(TASK_NAME, container);
    return current;
  }

  /** Like {@link #current(String, Map)}, for the name and the labels in the engine's JSON. */
  public static Map<String, String> current(JsonNode name, JsonNode labels) {
    Map<String, String> all = new TreeMap<>();
    labels.properties().forEach(label -> all.put(label.getKey(), label.getValue().asText()));
    return current(name.asText().replaceFirst("^/", ""), all);
  }

  /** Returns the task that has a container now; empty if it is no task's. */
  public static String taskId(JsonNode name, JsonNode labels) {
    return current(name, labels).getOrDefault(TASK_ID, "");
  }

  /** The labels of a task's container: those of the spec, overridden by Swarm's. */
  public static Map<String, String> of(AssignedTask task, ContainerSpec spec) {
    Map<String, String> labels = new TreeMap<>(ProjectLabels.ofContainer(task));
    Map<String, String> own = spec.labels();
    if (own != null) {
      labels.putAll(own);
    }
    labels.remove(VOLUMES);
    task.met()
        .volumes()
        .forEach(it -> labels.merge(VOLUMES, it.id().value(), (a, b) -> a + "," + b));
    if (task.met().asCompose()) {
      labels.put(AS_COMPOSE, "");
    }
    if (task.met().ownAddress()) {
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
