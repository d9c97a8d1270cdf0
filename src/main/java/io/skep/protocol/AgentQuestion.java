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
 * What a manager asks a node; answered by an {@link AgentAnswer}. The names on the wire never
 * change.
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

  /** A question that gets either an answer of one type, or {@link AgentAnswer.Unable}. */
  sealed interface Typed<A extends AgentAnswer> extends AgentQuestion {
    /** Returns that type. */
    Class<A> answerType();
  }

  /**
   * Stop a container of a Compose project, give it a restart policy, and start it; in this order.
   * Only asked in a swarm of format 4.
   *
   * @param version the index of the event behind the order; a node obeys each once, and no older
   * @param awaitsHealth whether to answer only once its health check has a result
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

  /** What a node does with its local volumes for a move. Only asked in a swarm of format 4. */
  sealed interface AboutMove extends AgentQuestion {}

  /**
   * What is in these local volumes, who mounts them, and how much room is there?
   *
   * @param sizes whether to count bytes and files, which takes as long as {@code du}
   */
  record SurveyVolumes(List<String> volumes, boolean sizes)
      implements AboutMove, Typed<AgentAnswer.Surveyed> {
    /** Copies the list. */
    public SurveyVolumes {
      volumes = List.copyOf(volumes);
    }

    @Override
    public Class<AgentAnswer.Surveyed> answerType() {
      return AgentAnswer.Surveyed.class;
    }
  }

  /**
   * Give the copies that the last pass of a move has staged their real names. What the node has
   * under those names is set aside.
   *
   * @param version the index of the event behind the order
   */
  record AdoptVolumes(String move, long version, List<String> volumes)
      implements AboutMove, Typed<AgentAnswer.VolumesChanged> {
    /** Copies the list. */
    public AdoptVolumes {
      volumes = List.copyOf(volumes);
    }

    @Override
    public Class<AgentAnswer.VolumesChanged> answerType() {
      return AgentAnswer.VolumesChanged.class;
    }
  }

  /**
   * Keep the data of volumes that have moved away under other names.
   *
   * @param version the index of the event behind the order; data that a later event has brought
   *     here stay in place
   * @param to the host name of the node that has them now
   */
  record SetVolumesAside(String move, long version, List<String> volumes, String to)
      implements AboutMove, Typed<AgentAnswer.VolumesChanged> {
    /** Copies the list. */
    public SetVolumesAside {
      volumes = List.copyOf(volumes);
    }

    @Override
    public Class<AgentAnswer.VolumesChanged> answerType() {
      return AgentAnswer.VolumesChanged.class;
    }
  }

  /**
   * Delete what an abandoned move has staged, set aside what it has adopted, and take no more
   * passes of it.
   *
   * @param version the index of the event behind the order
   * @param keep the volumes that the old node was not seen to have, whose staged copies are kept
   */
  record DiscardVolumes(
      String move, long version, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> keep)
      implements AboutMove, Typed<AgentAnswer.VolumesChanged> {
    /** Takes an absent list as empty. */
    public DiscardVolumes {
      keep = keep == null ? List.of() : List.copyOf(keep);
    }

    @Override
    public Class<AgentAnswer.VolumesChanged> answerType() {
      return AgentAnswer.VolumesChanged.class;
    }
  }

  /** Remove an old copy, with the ended tasks that hold it. Only asked in a swarm of format 5. */
  record RemoveCopy(String volume) implements AboutMove {}

  /**
   * Give an old copy the name of its volume again, and set aside what has that name now. Only asked
   * in a swarm of format 5.
   *
   * @param token letters and digits for the name of what is set aside
   */
  record RestoreCopy(String copy, String volume, String token) implements AboutMove {}

  /**
   * These are all recorded volumes of the node; what does it have of them? Nodes before format 5
   * are not asked.
   */
  record CheckVolumes(List<ExpectedVolume> volumes) implements AgentQuestion {
    /** Copies the list. */
    public CheckVolumes {
      volumes = List.copyOf(volumes);
    }
  }

  /**
   * Take part in a transfer, or go on with it, and say how far it is. Only asked in a swarm of
   * format 4.
   */
  record Transfer(Ticket ticket, boolean sends, Cargo cargo)
      implements Typed<AgentAnswer.Transferred> {
    @Override
    public Class<AgentAnswer.Transferred> answerType() {
      return AgentAnswer.Transferred.class;
    }
  }

  /** End the transfer whose ticket has this id. */
  record CancelTransfer(String id) implements Typed<AgentAnswer.Done> {
    @Override
    public Class<AgentAnswer.Done> answerType() {
      return AgentAnswer.Done.class;
    }
  }

  /** Which of these things does the host have? Nodes before format 4 are not asked. */
  record ReadInventory(InventoryQuery query) implements AgentQuestion {}

  /** Delete what the host keeps for its way back to Docker Swarm. Not asked before format 4. */
  record FinishMigration() implements AgentQuestion {}

  /**
   * What has a failed task written last? Only asked in a swarm of format 3.
   *
   * @param container the name of its container
   */
  record ReadOutput(TaskId task, String container) implements AgentQuestion {}

  /**
   * Pull an image that a task will need soon. Only asked in a swarm of format 3.
   *
   * @param auth null if the registry needs no credentials; the agent never stores them
   */
  record PullImage(String image, @Nullable RegistryAuth auth) implements Typed<AgentAnswer.Pulled> {
    @Override
    public Class<AgentAnswer.Pulled> answerType() {
      return AgentAnswer.Pulled.class;
    }
  }

  /** Which images do these names mean on the node? Nodes before format 4 are not asked. */
  record FindImages(List<String> names) implements Typed<AgentAnswer.Images> {
    /** Copies the list. */
    public FindImages {
      names = List.copyOf(names);
    }

    @Override
    public Class<AgentAnswer.Images> answerType() {
      return AgentAnswer.Images.class;
    }
  }

  /** Could the node pull this image? Nodes before format 4 are not asked. */
  record AskRegistry(String image, @Nullable RegistryAuth auth)
      implements Typed<AgentAnswer.RegistrySaid> {
    @Override
    public Class<AgentAnswer.RegistrySaid> answerType() {
      return AgentAnswer.RegistrySaid.class;
    }
  }

  /**
   * Keep this image if you have it under its name, and let the tasks go on that wait for it. Only
   * asked in a swarm of format 4.
   *
   * @param failure why it cannot be sent, with which those tasks fail; empty while it may come
   */
  record KeepImage(PinnedImage image, String failure) implements Typed<AgentAnswer.Pulled> {
    @Override
    public Class<AgentAnswer.Pulled> answerType() {
      return AgentAnswer.Pulled.class;
    }
  }

  /**
   * Mount an attached volume, and let these tasks start with it. Only nodes with its driver are
   * asked.
   *
   * @param version the volume's last event; a node refuses a question that is older than another
   * @param writers those of the tasks that write
   */
  record MountVolume(VolumeHandle volume, long version, List<TaskId> tasks, List<TaskId> writers)
      implements AgentQuestion {
    /** Copies the lists. */
    public MountVolume {
      writers = List.copyOf(writers);
      tasks = List.copyOf(tasks);
    }
  }

  /**
   * Confirm that tasks do not use a volume, and never will.
   *
   * @param version as in {@link MountVolume}
   * @param tasks empty for all; then the volume is unmounted too
   * @param writer whether one of the tasks has written
   * @param holder the node that has had the volume: the asked one, or an earlier one of its host
   */
  record UnmountVolume(
      VolumeHandle volume, long version, List<TaskId> tasks, boolean writer, NodeId holder)
      implements AgentQuestion {
    /** Copies the list. */
    public UnmountVolume {
      tasks = List.copyOf(tasks);
    }
  }

  /**
   * Get ready to receive probes from these nodes, over the way that containers' packets take.
   *
   * @param port the UDP port that carries them
   * @param mtu the size of the largest packet that must pass, in bytes
   * @param nodes all that take part, with the asked one
   * @param scope null to try the ways between the hosts
   */
  record OpenPaths(int port, int mtu, List<Peer> nodes, @Nullable Scope scope)
      implements AgentQuestion {
    /** What else is tried. */
    public enum Scope {
      /** The ways to tasks too; nodes before format 4 leave these out. */
      TASKS,
      /**
       * Only the size of the packets that pass between the hosts, beside any other check. The node
       * reports a loss as its condition. Only asked in a swarm of format 4.
       */
      SIZES
    }

    /** Copies the list. */
    public OpenPaths {
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * Send probes to these nodes and tasks, which are ready.
   *
   * @param check the number from {@link AgentAnswer.PathsOpen}
   */
  record TryPaths(
      long check, List<String> to, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TaskEnd> tasks)
      implements AgentQuestion {
    /** Copies the lists. */
    public TryPaths {
      tasks = tasks == null ? List.of() : List.copyOf(tasks);
      to = List.copyOf(to);
    }
  }

  /**
   * Say who was heard, and remove what was made for the probes.
   *
   * @param check the number from {@link AgentAnswer.PathsOpen}
   */
  record ClosePaths(long check) implements AgentQuestion {}

  /**
   * Where does the kernel send what a container sends?
   *
   * @param vxlan the VXLAN network identifier of the network
   * @param container the container's IPv4 address in it
   * @param virtualIp that of a service; empty for none
   * @param addresses those of containers in this network
   */
  record ReadRoutes(long vxlan, String container, String virtualIp, List<String> addresses)
      implements AgentQuestion {
    /** Copies the list. */
    public ReadRoutes {
      addresses = List.copyOf(addresses);
    }
  }

  /**
   * Where does the kernel send connections to a port that is published in the routing mesh?
   *
   * @param blocks the subnets on which it is published; empty for all addresses
   */
  record ReadPort(
      String protocol, long port, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> blocks)
      implements AgentQuestion {
    /** Takes an absent list as empty. */
    public ReadPort {
      blocks = blocks == null ? List.of() : List.copyOf(blocks);
    }
  }

  /**
   * What on the host is in the way of the swarm's networks? Nodes before format 3 are not asked.
   *
   * @param address where the node takes the traffic of overlay networks; empty if not known
   * @param unheard other nodes whose probes have not arrived here
   */
  record ReadHost(String address, List<Sender> unheard) implements AgentQuestion {
    /** Copies the list. */
    public ReadHost {
      unheard = List.copyOf(unheard);
    }
  }

  /**
   * What have tasks used lately? Nodes before format 3 are not asked. Times are in milliseconds.
   *
   * @param services the ids of those that get series of their own
   * @param slots for how many of their slots to give a series; 0 for one series a service, and one
   *     for all others
   * @param now the manager's time
   * @param end that of the last step
   * @param points the number of steps
   */
  record ReadUsage(List<String> services, int slots, long now, long end, long step, int points)
      implements AgentQuestion {
    /** Copies the list, and bounds the size of the answer. */
    public ReadUsage {
      services = List.copyOf(services);
      step = Math.clamp(step, 1, 3_600_000);
      points = Math.clamp(points, 1, 1000);
    }
  }

  /** How busy and how full is the host? Only asked in a swarm of format 4. */
  record ReadLoad() implements AgentQuestion {}

  /** The address of another node, and the UDP port to which it sends. */
  record Sender(String address, int port) {}
}
