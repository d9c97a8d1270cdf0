package io.skep.agent.engine;

import io.skep.model.NodeId;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.spec.Ending;
import io.skep.model.spec.node.NodeDescription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The container engine of this node.
 *
 * <p>All methods block, may be interrupted, and throw {@link EngineException}; {@link EngineCalls}
 * runs them on separate threads with a deadline. All methods are idempotent: a repeated call
 * succeeds if its work is done already.
 */
public interface Engine {
  /** Returns the node's description, without its TLS information, which the caller adds. */
  NodeDescription describe();

  List<EnginePlugin> plugins();

  default String dataRoot() {
    return "/var/lib/docker";
  }

  /** Returns the user namespace and SELinux settings, which files for containers must match. */
  Confinement confinement();

  /**
   * Pulls an image; returns when the pull is complete. {@code registryAuth} is the secret value of
   * an {@code X-Registry-Auth} header. Runs the callback whenever the registry has responded.
   */
  void pull(String image, @Nullable String registryAuth, Runnable onResponse);

  /** Whether the image is on this node. A name with a digest matches only that digest. */
  boolean hasImage(String image);

  /**
   * Creates a container without starting it, and returns its ID. If there is a container with that
   * name and the same {@link TaskLabels#TASK_ID}, returns that one.
   */
  String create(ContainerRequest request);

  /**
   * Replaces a task's new container with the stopped container of a previous task, which gets the
   * new one's name and networks. The new container is removed. Changes nothing if the previous
   * container has an outdated setting, because engines cannot update those.
   *
   * @return the name of that setting, such as "name servers"; empty on success
   */
  Optional<String> reuse(String previous, String name);

  /** Starts a container; does nothing if it is running. */
  void start(String container);

  /** Returns the state of a container, by id or name; empty if it does not exist. */
  Optional<ContainerView> inspect(String container);

  /**
   * Returns why a container ended, such as a user's stop, an OOM kill or an engine shutdown; empty
   * if its program exited on its own. The exit code does not show this.
   */
  Optional<Ending> terminationCause(String container);

  /** Stops a container and waits, killing it after the grace period; no-op if ended or missing. */
  void stop(String container, Duration grace);

  /** Kills a container; does nothing if it has ended or does not exist. */
  void kill(String container);

  /** Force-removes a container and its anonymous volumes; does nothing if it does not exist. */
  void remove(String container);

  /**
   * Lists all containers, running or not, that have all of these labels; null matches any value.
   * Here and in {@link #inspect}, a reused container's labels name its current task.
   */
  List<ContainerSummary> list(Map<String, @Nullable String> labels);

  /**
   * Removes the networks that were created for tasks, except those with these swarm IDs and those
   * used by any container other than an ended task's. Returns whether all unneeded ones are gone.
   */
  boolean retainNetworks(Set<String> neededIds);

  /** Disconnects standalone containers and removes the swarm's networks; true if all are gone. */
  default boolean leaveNetworks() {
    return retainNetworks(Set.of());
  }

  /** Passes a container's output to the sink, and returns when the output ends. */
  void logs(String container, LogRequest request, LogSink sink);

  /** Passes task containers' events to the watcher until interrupted; throws on disconnect. */
  void watch(EngineWatcher watcher);

  /** Returns the engine's image store; empty if the engine keeps no images on disk. */
  default Optional<ImageStore> images() {
    return Optional.empty();
  }

  /** Whether {@link #volumes} is supported. */
  default boolean hasVolumes() {
    return false;
  }

  /** Returns the engine's volumes, for checking them and moving them between nodes. */
  default VolumeStore volumes() {
    throw EngineException.refused("its engine keeps no volumes on a disk");
  }

  /** Returns why an image could not be pulled, without pulling it; empty if it could. */
  default Optional<String> checkRegistryAccess(String image, @Nullable String registryAuth) {
    throw EngineException.refused("its engine asks no registries");
  }

  /** Returns the API for copying images between nodes; empty if there are no images on disk. */
  default Optional<ImageExchange> imageExchange() {
    return Optional.empty();
  }

  /** Returns the name to run an image by; throws if its use would bypass an access check. */
  default String runnableImage(String image) {
    return image;
  }

  /** Whether a volume exists and stores its data somewhere other than this node's disk. */
  boolean isRemoteVolume(String name);

  /** Returns which of the queried objects exist on this node; by default, just all the paths. */
  default Inventory inventory(InventoryQuery query, NodeId node) {
    return new Inventory(List.of(), query.paths(), List.of(), List.of());
  }

  /** Returns the image's VOLUME paths, except those inherited from the given containers. */
  default List<String> imageVolumes(String image, List<String> volumesFrom) {
    return List.of();
  }

  /** Like {@link #stop}, with the grace period that the container was created with. */
  default void stopWithConfiguredGrace(String container) {
    stop(container, Duration.ofSeconds(10));
  }

  /** Sets a container's restart policy, such as {@code no} or {@code on-failure:3}. */
  default void setRestartPolicy(String container, String policy) {}

  /** Returns the CPU and memory usage of a running container; empty if unknown. */
  default Optional<ContainerUsage> usage(String container) {
    return Optional.empty();
  }
}
