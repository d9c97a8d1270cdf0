package io.skep.orchestrator;

import io.skep.state.SwarmView;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides whether a drain would leave data behind. Both {@code skep drain} and the dashboard refuse
 * such a drain until the user has chosen what happens to the data.
 */
public final class DrainDataRule {
  private DrainDataRule() {}

  /**
   * Returns the names of the services whose tasks would start without their local volumes.
   *
   * @param fromDeployments the services that a deployment under way, or its rollback, would start
   *     without their data. They count too, because the forecast knows only the tasks that exist.
   */
  public static List<String> servicesLeavingData(
      SwarmView view, DrainForecast forecast, List<String> fromDeployments) {
    Stream<String> fromForecast =
        forecast.services().entrySet().stream()
            .filter(
                each ->
                    each.getValue().moves().stream().anyMatch(move -> !move.leftBehind().isEmpty()))
            .map(each -> view.service(each.getKey()).orElseThrow().value().name());
    return Stream.concat(fromForecast, fromDeployments.stream()).distinct().toList();
  }
}
