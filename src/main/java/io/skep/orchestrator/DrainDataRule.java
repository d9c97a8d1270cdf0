package io.skep.orchestrator;

import io.skep.entity.service.Service;
import io.skep.model.NodeId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides whether a drain would leave data behind. Both {@code skep drain} and the dashboard refuse
 * such a drain until the user has chosen what happens to the data.
 */
public final class DrainDataRule {
  private DrainDataRule() {}

  /**
   * Returns the names of the services whose tasks would start without their local volumes,
   * including stopped services, whose tasks would do so at their next start.
   *
   * @param fromDeployments the services that a deployment in progress, or its rollback, would start
   *     without their data; needed because the forecast knows only existing tasks
   */
  public static List<String> servicesLeavingData(
      SwarmView view, NodeId node, DrainForecast forecast, List<String> fromDeployments) {
    Stream<String> fromForecast =
        forecast.services().entrySet().stream()
            .filter(
                each ->
                    each.getValue().actions().stream()
                        .anyMatch(move -> !move.volumesLeftBehind().isEmpty()))
            .map(each -> view.service(each.getKey()).orElseThrow().value().name());
    Stream<String> stopped =
        view.services().values().stream()
            .map(Versioned::value)
            .filter(service -> service.isStopped() && leavesDataBehind(view, service.spec(), node))
            .map(Service::name)
            .sorted();
    return Stream.of(fromForecast, stopped, fromDeployments.stream())
        .flatMap(Function.identity())
        .distinct()
        .toList();
  }

  /**
   * Whether a task with this spec would start on another node, without its data on this one. Under
   * the data policy Never (never move) it waits for its node, and under MoveFreely it needs no
   * data. A volume's "home" is the node with its current data.
   */
  public static boolean leavesDataBehind(SwarmView view, ServiceSpec spec, NodeId node) {
    DataPolicy policy = view.dataPolicy(spec, node);
    List<String> volumes =
        Optional.ofNullable(spec.taskTemplate())
            .map(LocalVolumes::allDataSources)
            .orElse(List.of());
    return !(policy instanceof DataPolicy.Never || policy instanceof DataPolicy.MoveFreely)
        && view.shared().homes().of(String.valueOf(spec.name())).values().stream()
            .flatMap(slot -> slot.homesOf(volumes).stream())
            .anyMatch(home -> home.node().equals(node))
        && fitsElsewhere(view, spec, node);
  }

  /** Whether any other node meets the spec's placement constraints. */
  static boolean fitsElsewhere(SwarmView view, ServiceSpec spec, NodeId node) {
    Placement placement =
        Optional.ofNullable(spec.taskTemplate()).map(TaskSpec::placement).orElse(null);
    return view.nodes().entrySet().stream()
        .filter(other -> !other.getKey().equals(node))
        .anyMatch(
            other ->
                Eligibility.meetsConstraints(other.getKey(), other.getValue().value(), placement));
  }
}
