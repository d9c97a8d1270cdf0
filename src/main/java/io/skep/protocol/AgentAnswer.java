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

/** A node's JSON response to an {@link AgentQuestion}. Type names on the wire never change. */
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
  /** The node could not carry out the request. */
  record Unable(String reason) implements AgentAnswer {
    /** The leader's own response for a node that has no session. */
    public static final Unable NOT_CONNECTED =
        new Unable("its daemon is not connected to the leader");
  }

  record Done() implements AgentAnswer {}

  /** Those of the queried volumes, paths, containers and ports that the host has. */
  record Found(Inventory inventory) implements AgentAnswer {}

  /** The result of stopping or starting a container; {@code error} is empty on success. */
  record ContainerChanged(String error) implements AgentAnswer {}

  /** The state of the local volumes that the leader knows of, except those being moved. */
  record VolumesFound(List<VolumeFinding> findings) implements AgentAnswer {
    public VolumesFound {
      findings = List.copyOf(findings);
    }
  }

  /** The contents and users of the requested local volumes. */
  record Surveyed(VolumeSurvey survey) implements AgentAnswer {}

  /**
   * The result of a step in moving volumes to another node: putting the copies in place, renaming
   * the old volumes, or discarding the copies. {@code error} is empty on success; a transient
   * failure is {@link Unable} instead. {@code setAside} maps volumes to the backups of their old
   * data.
   */
  record VolumesChanged(String error, Map<String, String> setAside) implements AgentAnswer {
    public VolumesChanged {
      setAside = Immutable.sortedOrEmpty(setAside);
    }
  }

  /**
   * The progress of this node's end of a node-to-node transfer.
   *
   * @param done the bytes of the image or volumes processed so far, out of {@code total}
   * @param sent the bytes that this node has written to the other node
   * @param error empty unless the transfer has failed
   * @param passing whether the error is transient: not caused by the data or the node's disk
   */
  record Transferred(long done, long total, long sent, boolean ended, String error, boolean passing)
      implements AgentAnswer {}

  record Output(TaskOutput output) implements AgentAnswer {}

  /** The result of pulling or retaining an image; {@code there} is whether the node has it now. */
  record Pulled(boolean there) implements AgentAnswer {}

  /** The requested images that the node has. */
  record Images(List<FoundImage> found) implements AgentAnswer {
    public Images {
      found = List.copyOf(found);
    }
  }

  /** The result of a registry check: the engine's error, or empty if a pull would work. */
  record RegistrySaid(String error) implements AgentAnswer {}

  /** The result of mounting or unmounting a cluster volume; {@code error} is empty on success. */
  record VolumeWork(String error) implements AgentAnswer {}

  /**
   * The node is ready for the probes (test packets) of a network check.
   *
   * @param check identifies the check in further requests; a later check, perhaps by another
   *     leader, ends this one
   * @param device the network device through which the node's probes leave; empty if unknown
   * @param tasks the sockets at which the node's tasks answer probes
   */
  record PathsOpen(
      long check, String device, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TaskEnd> tasks)
      implements AgentAnswer {
    public PathsOpen {
      tasks = tasks == null ? List.of() : List.copyOf(tasks);
    }
  }

  /** The results of the probes by target node ID, and the tasks that were not reached. */
  record PathsTried(
      Map<String, Path> paths, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TaskEnd.Lost> lost)
      implements AgentAnswer {
    public PathsTried {
      lost = lost == null ? List.of() : List.copyOf(lost);
      paths = Immutable.sortedOrEmpty(paths);
    }
  }

  /**
   * The final report of a network check: the IDs of the nodes whose probes were {@code heard}, the
   * result for encrypted networks (null from daemons that do not check them), and the names of the
   * tasks that have {@code ended} during the check.
   */
  record PathsClosed(
      List<String> heard,
      @Nullable Encryption encryption,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> ended)
      implements AgentAnswer {
    public PathsClosed {
      ended = ended == null ? List.of() : List.copyOf(ended);
      heard = List.copyOf(heard);
    }
  }

  /**
   * The kernel's forwarding state for one overlay network.
   *
   * @param runs whether a running container has the requested address
   * @param connected whether the network device to other nodes exists and is up
   * @param backends the addresses to which the virtual IP is balanced
   * @param nodes for each container address, the address of the node that hosts it
   */
  record Routes(boolean runs, boolean connected, List<String> backends, Map<String, String> nodes)
      implements AgentAnswer {
    public Routes {
      backends = List.copyOf(backends);
      nodes = Immutable.sortedOrEmpty(nodes);
    }
  }

  /**
   * Where connections to a published port go.
   *
   * @param here the addresses of tasks on this node
   * @param nodes the other nodes that run tasks, by their numbers in the routing mesh
   * @param withoutAddress whether the node has none of the addresses on which the port is published
   */
  record PortRoutes(
      List<String> here,
      List<Integer> nodes,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean withoutAddress)
      implements AgentAnswer {
    public PortRoutes {
      here = List.copyOf(here);
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * Whether a node can take part in encrypted networks: what it is {@code missing}, if anything,
   * and the IDs of the nodes whose packets were {@code heard} at its port for encrypted traffic.
   */
  record Encryption(String missing, List<String> heard) {
    public Encryption {
      heard = List.copyOf(heard);
    }
  }

  /**
   * The probe results for the network path to another node.
   *
   * @param answered whether most small packets got an answer
   * @param largest the size of the largest packet that arrived intact, in bytes; 0 if the only
   *     packets that arrived were those whose checksums are not offloaded to the network card
   * @param transfers whether a longer TCP transfer completed
   */
  record Path(boolean answered, int largest, boolean transfers) {}
}
