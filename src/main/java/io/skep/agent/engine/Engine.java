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
  /** The node's description, without its TLS information, which the caller adds. */
  NodeDescription describe();

  /** The managed plugins that are installed, enabled or not. */
  List<EnginePlugin> plugins();

  /** Returns the folder in which the engine keeps its data. */
  default String dataRoot() {
    return "/var/lib/docker";
  }

  /** What files need so that containers can read them. */
  Confinement confinement();

  /**
   * Pulls an image; returns when the pull is complete.
   *
   * @param registryAuth the value of an {@code X-Registry-Auth} header, a secret
   * @param answered run when the registry has answered; may run more than once
   */
  void pull(String image, @Nullable String registryAuth, Runnable answered);

  /**
   * Whether the image is on this node. A name with a digest matches only an image with that digest.
   */
  boolean hasImage(String image);

  /**
   * Creates a container without starting it. If there is a container with that name and the same
   * {@link TaskLabels#TASK_ID}, returns that one.
   *
   * @return the container's id
   */
  String create(ContainerRequest request);

  /**
   * Puts the stopped container of an earlier task in the place of a task's new one: it gets the
   * name and the networks of the new one, which is removed. Changes nothing if the earlier one
   * cannot work with a setting that it has, as no engine can change that.
   *
   * @return that setting in words, such as "name servers"; empty if the earlier one has the name
   *     now
   */
  Optional<String> reuse(String earlier, String name);

  /** Starts a container; does nothing if it is running. */
  void start(String container);

  /** Returns the state of a container, by id or name; empty if it does not exist. */
  Optional<ContainerView> inspect(String container);

  /**
   * What has ended a container, such as a user, the kernel or the end of its engine; empty if its
   * program ended by itself. The exit code does not show this.
   */
  Optional<Ending> ending(String container);

  /**
   * Asks a container to stop, and kills it after the grace period. Returns when it has ended; does
   * nothing if it has ended before or does not exist.
   */
  void stop(String container, Duration grace);

  /** Kills a container; does nothing if it has ended or does not exist. */
  void kill(String container);

  /**
   * Removes a container and its anonymous volumes, killing it if it runs; does nothing if it does
   * not exist.
   */
  void remove(String container);

  /**
   * Lists all containers, running or not, that have all of these labels; null matches any value.
   * Labels are the {@linkplain TaskLabels#current current} ones, here and in {@link #inspect}.
   */
  List<ContainerSummary> list(Map<String, @Nullable String> labels);

  /**
   * Removes the networks that were created for tasks, except those that are wanted, used by a
   * task's container that has not ended, or used by any other container.
   *
   * @param wanted ids of the swarm's networks to keep
   * @return whether all other networks have been removed
   */
  boolean keepNetworks(Set<String> wanted);

  /**
   * Disconnects plain containers from the swarm's networks and removes these, as the node leaves.
   *
   * @return whether all of them have been removed
   */
  default boolean leaveNetworks() {
    return keepNetworks(Set.of());
  }

  /** Passes a container's output to the sink; returns at its end. */
  void logs(String container, LogRequest request, LogSink sink);

  /**
   * Passes events of tasks' containers to the watcher until interrupted. Throws {@link
   * EngineException} when the connection breaks.
   */
  void watch(EngineWatcher watcher);

  /** Its images; empty if it keeps none on a disk. */
  default Optional<ImageStore> images() {
    return Optional.empty();
  }

  /** Whether it has {@link #volumes}. */
  default boolean hasVolumes() {
    return false;
  }

  /** Its volumes, for checking and moving them. */
  default VolumeStore volumes() {
    throw EngineException.refused("its engine keeps no volumes on a disk");
  }

  /** Returns why an image could not be pulled, without pulling it; empty if it could. */
  default Optional<String> askRegistry(String image, @Nullable String registryAuth) {
    throw EngineException.refused("its engine asks no registries");
  }

  /** The way of images to other nodes and from them; empty if it keeps none on a disk. */
  default Optional<ImageExchange> exchange() {
    return Optional.empty();
  }

  /**
   * Returns the name under which a container is to be created from the image of a spec. Throws
   * {@link EngineException} if that must not be.
   */
  default String runnable(String image) {
    return image;
  }

  /** Whether a volume exists and keeps its data elsewhere than on the disk of this node. */
  boolean isRemoteVolume(String name);

  /** Returns what the host of this node has. An engine without a disk lacks no path. */
  default Inventory inventory(InventoryQuery query, NodeId node) {
    return new Inventory(List.of(), query.paths(), List.of(), List.of());
  }

  /**
   * Returns the paths at which a container gets a new volume because its image declares one.
   *
   * @param volumesFrom the containers whose mounts it gets
   */
  default List<String> imageVolumes(String image, List<String> volumesFrom) {
    return List.of();
  }

  /** Like {@link #stop}, with the grace period that the container was created with. */
  default void stopInItsOwnTime(String container) {
    stop(container, Duration.ofSeconds(10));
  }

  /** Gives a container a restart policy, such as {@code no} or {@code on-failure:3}. */
  default void setRestartPolicy(String container, String policy) {}

  /** Returns what a running container uses; empty if that is not known. */
  default Optional<ContainerUsage> usage(String container) {
    return Optional.empty();
  }
}
