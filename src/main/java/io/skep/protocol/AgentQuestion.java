package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.image.PinnedImage;
import io.skep.model.inventory.InventoryQuery;
import io.skep.protocol.NetworkUpdate.Peer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request from the leader to a node, about its images, volumes, containers, resource usage or
 * networks. It is sent as JSON and answered by an {@link AgentAnswer}. The type names on the wire
 * never change. A {@code version} is the log index of the event that caused the request.
 *
 * <p>"Format N" is the compatibility level, rising with Skep's releases, that a request needs of
 * the whole swarm or only of the receiving node. A "move" copies local volumes to another node in
 * several passes, under temporary names ("staged") until that node "adopts" them. To "set aside" a
 * volume is to keep its data under a backup name, as an "old copy".
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "q")
@JsonSubTypes({
  @JsonSubTypes.Type(value = AgentQuestion.OpenPaths.class, name = "open-paths"),
  @JsonSubTypes.Type(value = AgentQuestion.TryPaths.class, name = "try-paths"),
  @JsonSubTypes.Type(value = AgentQuestion.ClosePaths.class, name = "close-paths"),
  @JsonSubTypes.Type(value = AgentQuestion.ReadRoutes.class, name = "read-routes"),
  @JsonSubTypes.Type(value = AgentQuestion.ReadPort.class, name = "read-port"),
  @JsonSubTypes.Type(value = AgentQuestion.ReadHost.class, name = "read-host"),
  @JsonSubTypes.Type(value = AgentQuestion.ReadUsage.class, name = "read-usage"),
  @JsonSubTypes.Type(value = AgentQuestion.ReadLoad.class, name = "read-load"),
  @JsonSubTypes.Type(value = AgentQuestion.ReadOutput.class, name = "read-output"),
  @JsonSubTypes.Type(value = AgentQuestion.PullImage.class, name = "pull-image"),
  @JsonSubTypes.Type(value = AgentQuestion.FindImages.class, name = "find-images"),
  @JsonSubTypes.Type(value = AgentQuestion.AskRegistry.class, name = "ask-registry"),
  @JsonSubTypes.Type(value = AgentQuestion.KeepImage.class, name = "keep-image"),
  @JsonSubTypes.Type(value = AgentQuestion.MountVolume.class, name = "mount-volume"),
  @JsonSubTypes.Type(value = AgentQuestion.UnmountVolume.class, name = "unmount-volume"),
  @JsonSubTypes.Type(value = AgentQuestion.ReadInventory.class, name = "read-inventory"),
  @JsonSubTypes.Type(value = AgentQuestion.FinishMigration.class, name = "finish-migration"),
  @JsonSubTypes.Type(value = AgentQuestion.ChangeContainer.class, name = "change-container"),
  @JsonSubTypes.Type(value = AgentQuestion.SurveyVolumes.class, name = "survey-volumes"),
  @JsonSubTypes.Type(value = AgentQuestion.AdoptVolumes.class, name = "adopt-volumes"),
  @JsonSubTypes.Type(value = AgentQuestion.SetVolumesAside.class, name = "set-volumes-aside"),
  @JsonSubTypes.Type(value = AgentQuestion.DiscardVolumes.class, name = "discard-volumes"),
  @JsonSubTypes.Type(value = AgentQuestion.CheckVolumes.class, name = "check-volumes"),
  @JsonSubTypes.Type(value = AgentQuestion.RemoveCopy.class, name = "remove-copy"),
  @JsonSubTypes.Type(value = AgentQuestion.RestoreCopy.class, name = "restore-copy"),
  @JsonSubTypes.Type(value = AgentQuestion.Transfer.class, name = "transfer"),
  @JsonSubTypes.Type(value = AgentQuestion.CancelTransfer.class, name = "cancel-transfer"),
})
public sealed interface AgentQuestion {

  /** A request that gets either a response of one known type, or {@link AgentAnswer.Unable}. */
  sealed interface Typed<A extends AgentAnswer> extends AgentQuestion {
    Class<A> answerType();
  }

  /**
   * Stops a container of a Compose project, sets its restart policy, and starts it, in this order
   * and as far as requested. A node ignores repeated and older versions. With {@code awaitsHealth},
   * it answers only once the health check has a result. Needs swarm format 4.
   */
  record ChangeContainer(
      String container,
      long version,
      boolean stop,
      boolean start,
      String restart,
      boolean awaitsHealth)
      implements Typed<AgentAnswer.ContainerChanged> {
    @Override
    public Class<AgentAnswer.ContainerChanged> answerType() {
      return AgentAnswer.ContainerChanged.class;
    }
  }

  /** A request that concerns the local volumes of a move. Needs swarm format 4. */
  sealed interface AboutMove extends AgentQuestion {}

  /** Asks for free disk space, and each volume's content state, containers and optionally size. */
  record SurveyVolumes(List<String> volumes, boolean sizes)
      implements AboutMove, Typed<AgentAnswer.Surveyed> {
    public SurveyVolumes {
      volumes = List.copyOf(volumes);
    }

    @Override
    public Class<AgentAnswer.Surveyed> answerType() {
      return AgentAnswer.Surveyed.class;
    }
  }

  /** Gives staged copies their real names, and sets aside existing volumes with those names. */
  record AdoptVolumes(String move, long version, List<String> volumes)
      implements AboutMove, Typed<AgentAnswer.VolumesChanged> {
    public AdoptVolumes {
      volumes = List.copyOf(volumes);
    }

    @Override
    public Class<AgentAnswer.VolumesChanged> answerType() {
      return AgentAnswer.VolumesChanged.class;
    }
  }

  /**
   * Sets aside the volumes that have moved from this node to the host named {@code to}. Data that
   * an event after {@code version} has brought to this node stays in place.
   */
  record SetVolumesAside(String move, long version, List<String> volumes, String to)
      implements AboutMove, Typed<AgentAnswer.VolumesChanged> {
    public SetVolumesAside {
      volumes = List.copyOf(volumes);
    }

    @Override
    public Class<AgentAnswer.VolumesChanged> answerType() {
      return AgentAnswer.VolumesChanged.class;
    }
  }

  /**
   * Cleans up after an aborted move: deletes its staged copies, sets aside its adopted volumes, and
   * refuses further passes. The staged copies of the volumes in {@code keep} stay, because the
   * source node was not seen to have those volumes.
   */
  record DiscardVolumes(
      String move, long version, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> keep)
      implements AboutMove, Typed<AgentAnswer.VolumesChanged> {
    public DiscardVolumes {
      keep = keep == null ? List.of() : List.copyOf(keep);
    }

    @Override
    public Class<AgentAnswer.VolumesChanged> answerType() {
      return AgentAnswer.VolumesChanged.class;
    }
  }

  /** Removes an old copy, and ended tasks' containers that mount it. Needs swarm format 5. */
  record RemoveCopy(String volume) implements AboutMove {}

  /**
   * Renames an old copy back to its volume's name, and sets aside the volume that has that name
   * now, with {@code token} (letters and digits) in its backup name. Needs swarm format 5.
   */
  record RestoreCopy(String copy, String volume, String token) implements AboutMove {}

  /** Asks for the state of all local volumes that the node should have. Needs node format 5. */
  record CheckVolumes(List<ExpectedVolume> volumes) implements AgentQuestion {
    public CheckVolumes {
      volumes = List.copyOf(volumes);
    }
  }

  /**
   * Starts or continues one end of a node-to-node transfer of an image or volumes (the cargo), and
   * asks for progress. The ticket tells the two nodes how to connect. Needs swarm format 4.
   */
  record Transfer(Ticket ticket, boolean sends, Cargo cargo)
      implements Typed<AgentAnswer.Transferred> {
    @Override
    public Class<AgentAnswer.Transferred> answerType() {
      return AgentAnswer.Transferred.class;
    }
  }

  /** Cancels the transfer whose ticket has this id. */
  record CancelTransfer(String id) implements Typed<AgentAnswer.Done> {
    @Override
    public Class<AgentAnswer.Done> answerType() {
      return AgentAnswer.Done.class;
    }
  }

  /** Asks which volumes, paths, containers and ports the host has. Needs node format 4. */
  record ReadInventory(InventoryQuery query) implements AgentQuestion {}

  /** Deletes the data saved for going back to Docker Swarm after a migration. Needs format 4. */
  record FinishMigration() implements AgentQuestion {}

  /** Asks for the last output of a failed task, by container name. Needs swarm format 3. */
  record ReadOutput(TaskId task, String container) implements AgentQuestion {}

  /** Pulls an image ahead of its task. The agent never stores auth. Needs swarm format 3. */
  record PullImage(String image, @Nullable RegistryAuth auth) implements Typed<AgentAnswer.Pulled> {
    @Override
    public Class<AgentAnswer.Pulled> answerType() {
      return AgentAnswer.Pulled.class;
    }
  }

  /** Asks which local images these names refer to. Needs node format 4. */
  record FindImages(List<String> names) implements Typed<AgentAnswer.Images> {
    public FindImages {
      names = List.copyOf(names);
    }

    @Override
    public Class<AgentAnswer.Images> answerType() {
      return AgentAnswer.Images.class;
    }
  }

  /** Asks whether the node could pull this image. Needs node format 4. */
  record AskRegistry(String image, @Nullable RegistryAuth auth)
      implements Typed<AgentAnswer.RegistrySaid> {
    @Override
    public Class<AgentAnswer.RegistrySaid> answerType() {
      return AgentAnswer.RegistrySaid.class;
    }
  }

  /**
   * Protects an image that is sent from node to node, not pulled, against removal if the node has
   * it, and lets the tasks that wait for it proceed. Needs swarm format 4.
   *
   * @param failure why the image cannot be sent, which fails those tasks; empty if it may arrive
   */
  record KeepImage(PinnedImage image, String failure) implements Typed<AgentAnswer.Pulled> {
    @Override
    public Class<AgentAnswer.Pulled> answerType() {
      return AgentAnswer.Pulled.class;
    }
  }

  /**
   * Mounts an attached cluster volume, and lets these tasks start with it. Sent only to nodes that
   * have the volume's driver.
   *
   * @param version the log index of the volume's last event; a node refuses outdated requests
   * @param writers the tasks that write to the volume
   */
  record MountVolume(VolumeHandle volume, long version, List<TaskId> tasks, List<TaskId> writers)
      implements AgentQuestion {
    public MountVolume {
      writers = List.copyOf(writers);
      tasks = List.copyOf(tasks);
    }
  }

  /**
   * Asks the node to confirm that tasks do not use a cluster volume, and never will.
   *
   * @param version as in {@link MountVolume}
   * @param tasks empty for all tasks; then the volume is unmounted too
   * @param writer whether one of the tasks had write access
   * @param holder the node that had the volume: the receiver, or an earlier node on the same host
   */
  record UnmountVolume(
      VolumeHandle volume, long version, List<TaskId> tasks, boolean writer, NodeId holder)
      implements AgentQuestion {
    public UnmountVolume {
      tasks = List.copyOf(tasks);
    }
  }

  /**
   * Starts a network check: prepares to receive probes over the path of overlay traffic.
   *
   * @param port the UDP port that carries the probes
   * @param mtu the size of the largest packet that must pass, in bytes
   * @param nodes all nodes that take part, including the receiver
   * @param scope null to probe the paths between the hosts
   */
  record OpenPaths(int port, int mtu, List<Peer> nodes, @Nullable Scope scope)
      implements AgentQuestion {
    public enum Scope {
      /** Also probes the paths to tasks; nodes before format 4 skip those. */
      TASKS,
      /**
       * Probes only the packet size between hosts, and may run alongside another check. The node
       * reports lost packets as a node condition. Needs swarm format 4.
       */
      SIZES
    }

    public OpenPaths {
      nodes = List.copyOf(nodes);
    }
  }

  /** Sends probes to these nodes and tasks. {@code check} is the ID that OpenPaths returned. */
  record TryPaths(
      long check, List<String> to, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TaskEnd> tasks)
      implements AgentQuestion {
    public TryPaths {
      tasks = tasks == null ? List.of() : List.copyOf(tasks);
      to = List.copyOf(to);
    }
  }

  /** Ends the network check: reports which nodes' probes arrived, and removes the probe setup. */
  record ClosePaths(long check) implements AgentQuestion {}

  /**
   * Asks where the kernel forwards a container's packets.
   *
   * @param vxlan the VXLAN network identifier of the network
   * @param container the container's IPv4 address in the network
   * @param virtualIp the virtual IP of a service to look up; empty for none
   * @param addresses the container addresses to look up
   */
  record ReadRoutes(long vxlan, String container, String virtualIp, List<String> addresses)
      implements AgentQuestion {
    public ReadRoutes {
      addresses = List.copyOf(addresses);
    }
  }

  /**
   * Asks where the kernel forwards connections to a port published in the routing mesh. {@code
   * blocks} are the subnets on which the port is published; empty for all addresses.
   */
  record ReadPort(
      String protocol, long port, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> blocks)
      implements AgentQuestion {
    public ReadPort {
      blocks = blocks == null ? List.of() : List.copyOf(blocks);
    }
  }

  /**
   * Asks what on the host, such as a firewall, obstructs swarm networks. Needs node format 3.
   *
   * @param address the node's address for overlay traffic; empty if unknown
   * @param unheard other nodes whose probes have not arrived at this node
   */
  record ReadHost(String address, List<Sender> unheard) implements AgentQuestion {
    public ReadHost {
      unheard = List.copyOf(unheard);
    }
  }

  /**
   * Asks for the recent CPU and memory usage of tasks as time series. Times are in milliseconds.
   * Needs node format 3.
   *
   * @param services the IDs of the services that get their own series
   * @param slots how many slots of each get a series; 0 for one series per service, and one for all
   *     other services
   * @param now the manager's current time
   * @param end the end time of the last step
   * @param points the number of steps
   */
  record ReadUsage(List<String> services, int slots, long now, long end, long step, int points)
      implements AgentQuestion {
    /** Bounds the size of the response. */
    public ReadUsage {
      services = List.copyOf(services);
      step = Math.clamp(step, 1, 3_600_000);
      points = Math.clamp(points, 1, 1000);
    }
  }

  /** Asks for the host's load, memory and disk usage. Needs swarm format 4. */
  record ReadLoad() implements AgentQuestion {}

  /** The address of another node, and the UDP port to which it sends. */
  record Sender(String address, int port) {}
}
