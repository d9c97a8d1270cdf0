package io.skep.testbed.csi;

import java.util.List;
import java.util.Map;

/**
 * A request as it reached the driver. What its method does not carry is empty, false or 0.
 *
 * @param host the host on whose socket it came in
 * @param volume the name that the volume was created with, where the request has its id
 * @param node the driver's id of the node to attach to or detach from
 */
public record Call(
    String host,
    Rpc rpc,
    String volume,
    String volumeId,
    String node,
    Access access,
    boolean readOnly,
    String stagingPath,
    String targetPath,
    Map<String, String> parameters,
    Map<String, String> secrets,
    Map<String, String> publishContext,
    Map<String, String> volumeContext,
    List<Map<String, String>> requisite,
    List<Map<String, String>> preferred,
    long requiredBytes,
    long limitBytes) {

  /** No field has this number, so it reads as empty. */
  private static final int ABSENT = 0;

  static Call of(String host, Rpc rpc, Message request) {
    String id = rpc == Rpc.CREATE ? "" : request.text(1);
    Message creation = rpc == Rpc.CREATE ? request : Message.EMPTY;
    return new Call(
        host,
        rpc,
        rpc == Rpc.CREATE ? request.text(1) : Volume.nameOf(id),
        id,
        request.text(field(rpc, Map.of(Rpc.ATTACH, 2, Rpc.DETACH, 2))),
        Access.of(
            request.message(
                field(rpc, Map.of(Rpc.CREATE, 3, Rpc.ATTACH, 3, Rpc.STAGE, 4, Rpc.PUBLISH, 5)))),
        request.number(field(rpc, Map.of(Rpc.ATTACH, 4, Rpc.PUBLISH, 6))) != 0,
        request.text(field(rpc, Map.of(Rpc.STAGE, 3, Rpc.PUBLISH, 3, Rpc.UNSTAGE, 2))),
        request.text(field(rpc, Map.of(Rpc.PUBLISH, 4, Rpc.UNPUBLISH, 2))),
        creation.map(4),
        request.map(secretsField(rpc)),
        request.map(field(rpc, Map.of(Rpc.STAGE, 2, Rpc.PUBLISH, 2))),
        request.map(field(rpc, Map.of(Rpc.ATTACH, 6, Rpc.STAGE, 6, Rpc.PUBLISH, 8))),
        topologies(creation.message(7).messages(1)),
        topologies(creation.message(7).messages(2)),
        creation.message(2).number(1),
        creation.message(2).number(2));
  }

  /** Returns the host that the call is about: that of its node, or else the one it came in on. */
  public String targetHost() {
    return node.isEmpty() ? host : Node.hostOf(node);
  }

  /** Returns a line such as {@code ATTACH data node1}, to compare the order of calls. */
  public String brief() {
    boolean anywhere = rpc == Rpc.CREATE || rpc == Rpc.DELETE;
    return rpc + (volume.isEmpty() ? "" : " " + volume) + (anywhere ? "" : " " + targetHost());
  }

  private static int field(Rpc rpc, Map<Rpc, Integer> numbers) {
    return numbers.getOrDefault(rpc, ABSENT);
  }

  private static int secretsField(Rpc rpc) {
    return switch (rpc) {
      case DELETE -> 2;
      case DETACH -> 3;
      case CREATE, ATTACH, STAGE -> 5;
      case PUBLISH -> 7;
      default -> ABSENT;
    };
  }

  private static List<Map<String, String>> topologies(List<Message> messages) {
    return messages.stream().map(topology -> topology.map(1)).toList();
  }
}
