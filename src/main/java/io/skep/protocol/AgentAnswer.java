package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.skep.model.Immutable;
import io.skep.model.data.VolumeFinding;
import io.skep.model.image.FoundImage;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.VolumeSurvey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The answer of a node to an {@link AgentQuestion}. The names on the wire never change. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "a")
@JsonSubTypes({
  @JsonSubTypes.Type(value = AgentAnswer.Unable.class, name = "unable"),
  @JsonSubTypes.Type(value = AgentAnswer.Output.class, name = "output"),
  @JsonSubTypes.Type(value = AgentAnswer.Pulled.class, name = "pulled"),
  @JsonSubTypes.Type(value = AgentAnswer.Images.class, name = "images"),
  @JsonSubTypes.Type(value = AgentAnswer.RegistrySaid.class, name = "registry"),
  @JsonSubTypes.Type(value = AgentAnswer.VolumeWork.class, name = "volume"),
  @JsonSubTypes.Type(value = AgentAnswer.PathsOpen.class, name = "paths-open"),
  @JsonSubTypes.Type(value = AgentAnswer.PathsTried.class, name = "paths-tried"),
  @JsonSubTypes.Type(value = AgentAnswer.PathsClosed.class, name = "paths-closed"),
  @JsonSubTypes.Type(value = AgentAnswer.Routes.class, name = "routes"),
  @JsonSubTypes.Type(value = AgentAnswer.PortRoutes.class, name = "port-routes"),
  @JsonSubTypes.Type(value = HostReport.class, name = "host"),
  @JsonSubTypes.Type(value = UsageReport.class, name = "usage"),
  @JsonSubTypes.Type(value = HostLoad.class, name = "load"),
  @JsonSubTypes.Type(value = AgentAnswer.Found.class, name = "inventory"),
  @JsonSubTypes.Type(value = AgentAnswer.Done.class, name = "done"),
  @JsonSubTypes.Type(value = AgentAnswer.ContainerChanged.class, name = "container"),
  @JsonSubTypes.Type(value = AgentAnswer.Surveyed.class, name = "volume-survey"),
  @JsonSubTypes.Type(value = AgentAnswer.VolumesChanged.class, name = "volumes-changed"),
  @JsonSubTypes.Type(value = AgentAnswer.VolumesFound.class, name = "volumes-found"),
  @JsonSubTypes.Type(value = AgentAnswer.Transferred.class, name = "transferred"),
})
public sealed interface AgentAnswer
    permits AgentAnswer.Unable,
        AgentAnswer.Output,
        AgentAnswer.Pulled,
        AgentAnswer.Images,
        AgentAnswer.RegistrySaid,
        AgentAnswer.VolumeWork,
        AgentAnswer.PathsOpen,
        AgentAnswer.PathsTried,
        AgentAnswer.PathsClosed,
        AgentAnswer.Routes,
        AgentAnswer.PortRoutes,
        AgentAnswer.Found,
        AgentAnswer.Done,
        AgentAnswer.ContainerChanged,
        AgentAnswer.Surveyed,
        AgentAnswer.VolumesChanged,
        AgentAnswer.VolumesFound,
        AgentAnswer.Transferred,
        HostLoad,
        HostReport,
        UsageReport {
  /** The node could not do what it was asked, for this reason. */
  record Unable(String reason) implements AgentAnswer {
    /** The leader's answer for a node without a session. */
    public static final Unable NOT_CONNECTED =
        new Unable("its daemon is not connected to the leader");
  }

  /** The node has done what it was asked. */
  record Done() implements AgentAnswer {}

  /** What the host has of the things that were asked for. */
  record Found(Inventory inventory) implements AgentAnswer {}

  /**
   * What has come of an order for a container.
   *
   * @param error empty if it has succeeded
   */
  record ContainerChanged(String error) implements AgentAnswer {}

  /** What the node has of its recorded volumes, but for those that a move has claimed. */
  record VolumesFound(List<VolumeFinding> findings) implements AgentAnswer {
    /** Copies the list. */
    public VolumesFound {
      findings = List.copyOf(findings);
    }
  }

  /** What the node has of the local volumes that were asked for. */
  record Surveyed(VolumeSurvey survey) implements AgentAnswer {}

  /**
   * What has come of an order to adopt, set aside or discard the volumes of a move. If it is worth
   * asking again, the answer is {@link Unable} instead.
   *
   * @param error empty if it has succeeded
   * @param setAside the names under which earlier data are kept, by the volume's real name
   */
  record VolumesChanged(String error, Map<String, String> setAside) implements AgentAnswer {
    /** Copies the map. */
    public VolumesChanged {
      setAside = Immutable.sortedOrEmpty(setAside);
    }
  }

  /**
   * How far this node's end of a transfer is.
   *
   * @param done bytes of the cargo, out of {@code total}
   * @param sent bytes that this node has written to the other
   * @param error empty unless it has ended, and failed
   * @param passing whether the error says nothing about the cargo or the node's disk
   */
  record Transferred(long done, long total, long sent, boolean ended, String error, boolean passing)
      implements AgentAnswer {}

  /** What a failed task has written last. */
  record Output(TaskOutput output) implements AgentAnswer {}

  /** Whether the pull of an image has succeeded, or was not needed. */
  record Pulled(boolean there) implements AgentAnswer {}

  /** Those of the images that were asked for which the node has. */
  record Images(List<FoundImage> found) implements AgentAnswer {
    /** Copies the list. */
    public Images {
      found = List.copyOf(found);
    }
  }

  /**
   * What a registry has said about an image.
   *
   * @param error in the engine's words; empty if the node could pull it
   */
  record RegistrySaid(String error) implements AgentAnswer {}

  /**
   * What has come of a mount or an unmount.
   *
   * @param error empty if it has succeeded
   */
  record VolumeWork(String error) implements AgentAnswer {}

  /**
   * The node is ready for probes.
   *
   * @param check a number for further questions; a later check, perhaps by another leader, ends
   *     this one
   * @param device the network device that its own ones leave by; empty if it is not known
   * @param tasks where its tasks answer
   */
  record PathsOpen(
      long check, String device, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TaskEnd> tasks)
      implements AgentAnswer {
    /** Takes an absent list as empty. */
    public PathsOpen {
      tasks = tasks == null ? List.of() : List.copyOf(tasks);
    }
  }

  /** What became of the probes, by the id of the node that they were sent to. */
  record PathsTried(
      Map<String, Path> paths, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TaskEnd.Lost> lost)
      implements AgentAnswer {
    /** Copies the collections. */
    public PathsTried {
      lost = lost == null ? List.of() : List.copyOf(lost);
      paths = Immutable.sortedOrEmpty(paths);
    }
  }

  /**
   * The ids of the nodes whose probes have arrived.
   *
   * @param encryption the same for encrypted networks; null from daemons that do not look
   * @param ended the names of the tasks that have stopped during the check
   */
  record PathsClosed(
      List<String> heard,
      @Nullable Encryption encryption,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> ended)
      implements AgentAnswer {
    /** Copies the lists. */
    public PathsClosed {
      ended = ended == null ? List.of() : List.copyOf(ended);
      heard = List.copyOf(heard);
    }
  }

  /**
   * What the kernel holds of a network.
   *
   * @param runs whether a running container has the address that was asked for
   * @param connected whether the device to other nodes is there and up
   * @param backends the addresses that replace the virtual IP
   * @param nodes the address of the node behind which each address is
   */
  record Routes(boolean runs, boolean connected, List<String> backends, Map<String, String> nodes)
      implements AgentAnswer {
    /** Copies the collections. */
    public Routes {
      backends = List.copyOf(backends);
      nodes = Immutable.sortedOrEmpty(nodes);
    }
  }

  /**
   * Where connections to a published port go.
   *
   * @param here the addresses of tasks on this node
   * @param nodes the numbers of other nodes that run tasks
   * @param withoutAddress whether the node has none of the addresses on which the port is published
   */
  record PortRoutes(
      List<String> here,
      List<Integer> nodes,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean withoutAddress)
      implements AgentAnswer {
    /** Copies the lists. */
    public PortRoutes {
      here = List.copyOf(here);
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * Whether a node can take part in encrypted networks.
   *
   * @param missing what it lacks to encrypt, in words; empty if nothing
   * @param heard the ids of the nodes whose packets reach its port for encrypted ones
   */
  record Encryption(String missing, List<String> heard) {
    /** Copies the list. */
    public Encryption {
      heard = List.copyOf(heard);
    }
  }

  /**
   * The way to another node.
   *
   * @param answered whether most small packets got an answer
   * @param largest the size of the largest packet that arrived whole, in bytes; 0 if only packets
   *     arrived whose checksums the network card has not touched
   * @param transfers whether a longer transfer over TCP came to its end
   */
  record Path(boolean answered, int largest, boolean transfers) {}
}
