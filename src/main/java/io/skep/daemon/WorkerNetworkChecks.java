package io.skep.daemon;

import io.skep.api.http.ApiException;
import io.skep.daemon.Doctor.Check;
import io.skep.daemon.swarm.SwarmNode;
import io.skep.diagnosis.HostFindings;
import io.skep.diagnosis.NetworkFault;
import io.skep.diagnosis.NetworkReport;
import java.util.ArrayList;
import java.util.List;

/** Shows a worker's own host in {@code skep doctor}. On managers, that asks all nodes. */
final class WorkerNetworkChecks {
  private WorkerNetworkChecks() {}

  static List<Check> of(SwarmNode node) {
    if (node.manager().isPresent() || node.networkTrouble().isPresent()) {
      return List.of();
    }
    NetworkReport report;
    try {
      report = HostFindings.of("this node", node.state().nodeId(), node.examineHost());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(503, "this daemon is stopping");
    }
    List<Check> checks = new ArrayList<>();
    report.faults().forEach(each -> checks.add(Check.error("network", words(each))));
    report.unchecked().forEach(each -> checks.add(Check.warning("network", words(each))));
    report.oldLayout().forEach(each -> checks.add(Check.warning("layout", words(each))));
    return checks;
  }

  private static String words(NetworkFault finding) {
    return finding.problem() + ": " + finding.remedy();
  }
}
