package io.skep.diagnosis.doctor;

import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.diagnosis.network.HostFindings;
import io.skep.diagnosis.network.NetworkFault;
import io.skep.diagnosis.network.NetworkReport;
import io.skep.state.SubnetOverlap;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;

/** The network checks of {@code skep doctor}, besides those of {@code skep net check}. */
final class NetworkChecks {
  private NetworkChecks() {}

  static List<Check> subnetOverlapWarnings(SwarmView view) {
    return SubnetOverlap.all(view).stream()
        .map(
            each ->
                Check.warning(
                    "subnets",
                    each.warning()
                        + ": create the overlay network anew, with another --subnet or with none."))
        .toList();
  }

  /** Checks a worker's own host. Skips managers, whose network check covers all nodes. */
  static List<Check> ofWorker(ExaminedNode node) throws InterruptedException {
    if (node.asManager().isPresent() || node.missingNetworkSupport().isPresent()) {
      return List.of();
    }
    NetworkReport report = HostFindings.of("this node", node.state().nodeId(), node.examineHost());
    List<Check> checks = new ArrayList<>();
    report.faults().forEach(each -> checks.add(Check.error("network", describe(each))));
    // Parts that could not be checked, and so may not work.
    report.unchecked().forEach(each -> checks.add(Check.warning("network", describe(each))));
    // Networks that work, but have Skep 0.2.0's layout, with the gateway on the host itself.
    report.hostGateways().forEach(each -> checks.add(Check.warning("layout", describe(each))));
    return checks;
  }

  private static String describe(NetworkFault finding) {
    return finding.problem() + ": " + finding.remedy();
  }
}
