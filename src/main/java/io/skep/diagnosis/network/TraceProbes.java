package io.skep.diagnosis.network;

import io.skep.model.NodeId;
import io.skep.protocol.NetworkUpdate.Peer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The last step of a connection trace: test packets between a node and the named other nodes. */
record TraceProbes(Peer node, Set<String> others, CompletableFuture<NetworkCheck.Result> result) {

  static TraceProbes start(NetworkCheck check, Peer node, Set<String> others) {
    return new TraceProbes(
        node,
        others,
        others.isEmpty()
            ? CompletableFuture.completedFuture(new NetworkCheck.Result(0, List.of()))
            : check.checkNode(new NodeId(node.id())).toCompletableFuture());
  }

  void addTo(Trace trace) {
    List<NetworkFault> faults =
        result.join().faults().stream()
            .filter(fault -> !fault.to().isEmpty())
            .filter(fault -> others.contains(fault.to()) || others.contains(fault.from()))
            .toList();
    for (NetworkFault fault : faults) {
      trace.fail(fault.from(), "to " + fault.to() + ": " + fault.problem() + ". " + fault.remedy());
    }
    if (faults.isEmpty() && !others.isEmpty()) {
      trace.pass(node.name(), "packets pass to and from " + String.join(", ", others));
    }
  }
}
