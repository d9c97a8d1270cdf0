package io.skep.api.swarm;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.command.admission.FormatRules;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.model.Default;
import io.skep.model.Feature;
import io.skep.model.Release;
import io.skep.model.display.PlainText;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.UpgradeStatus;
import io.skep.state.WayBack;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * {@code /skep/v1/upgrade}: shows the versions of all nodes, finishes an upgrade (after which no
 * node can be downgraded), and switches the swarm to the default settings of a release.
 */
public final class UpgradeRoutes {
  private final Gate gate;

  /** The progress of the log scan for events that prevent a downgrade, so each is read once. */
  private record Searched(SwarmHistory history, WayBack found) {}

  private volatile @Nullable Searched searched;

  /**
   * The upgrade status response.
   *
   * @param oldestVersion the oldest release that can read the swarm's events
   * @param closedBy the first event that prevents a downgrade to the release of the log's format
   * @param suspended the features that are paused until the upgrade is finished
   * @param defaults the release whose defaults the swarm uses
   * @param newerDefaults what would change with the defaults of this release
   */
  private record Status(
      @JsonUnwrapped UpgradeStatus upgrade,
      String oldestVersion,
      @JsonInclude(JsonInclude.Include.NON_NULL) WayBack.@Nullable Obstacle closedBy,
      List<String> suspended,
      String defaults,
      List<Change> newerDefaults) {}

  /** A default that changes: its behaviour {@code now}, and {@code then} after the switch. */
  private record Change(String subject, String now, String then) {
    static List<Change> between(int now, int then) {
      return Default.between(now, then).stream()
          .map(each -> new Change(each.subject(), each.behaviourIn(now), each.behaviourIn(then)))
          .toList();
    }
  }

  /** The response to a switch of defaults from one release to another. */
  private record Adoption(String from, String to, List<Change> changes) {}

  public UpgradeRoutes(Gate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/skep/v1/upgrade", gate.viewing(this::status))
        .post("/skep/v1/upgrade/finish", gate.viewing(this::finish))
        .post(
            "/skep/v1/upgrade/defaults",
            request ->
                (request.isDryRun() ? gate.viewing(this::adopt) : gate.leading(this::adopt))
                    .handle(request));
  }

  private CompletionStage<ApiResponse> status(ApiRequest request) {
    ActiveSwarm swarm = gate.manager();
    return CompletableFuture.supplyAsync(
        () -> ApiResponse.json(200, statusOf(swarm, request)), Thread::startVirtualThread);
  }

  private Status statusOf(ActiveSwarm swarm, ApiRequest request) {
    SwarmView view = swarm.view().current();
    WayBack way =
        view.allows(Feature.RETENTION)
            ? WayBack.OPEN
            : search(swarm.history(), view.index(), request);
    return new Status(
        UpgradeStatus.of(view),
        way.oldest(view.format()).version(),
        way.closedBy().orElse(null),
        FormatRules.suspended(view),
        Release.oldestWith(view.defaults()).version(),
        Change.between(view.defaults(), Release.CURRENT.format()));
  }

  private CompletionStage<ApiResponse> adopt(ApiRequest request) {
    String named = request.query().text("release");
    Release wanted =
        named.isEmpty()
            ? Release.CURRENT
            : Release.named(named)
                .orElseThrow(
                    () ->
                        new ApiException(
                            400,
                            "release: %s (expected: one from %s to %s)"
                                .formatted(
                                    PlainText.quoted(named),
                                    Release.FIRST.version(),
                                    Release.CURRENT.version())));
    ActiveSwarm swarm = gate.manager();
    int now = swarm.view().current().defaults();
    ApiResponse answer =
        ApiResponse.json(
            200,
            new Adoption(
                Release.oldestWith(now).version(),
                wanted.version(),
                Change.between(now, wanted.format())));
    return request.isDryRun() || now == wanted.format()
        ? CompletableFuture.completedStage(answer)
        : swarm
            .commands()
            .cluster(
                new ClusterCommand.AdoptDefaults(wanted.format()), ErrorResponses.meta(request))
            .thenAccept(ErrorResponses::requireDone)
            .thenApply(_ -> answer);
  }

  private WayBack search(SwarmHistory history, long last, ApiRequest request) {
    Searched before = searched;
    WayBack way =
        before != null && before.history().equals(history) ? before.found() : WayBack.OPEN;
    while (way.closedBy().isEmpty() && way.read() < last) {
      request.requireClient();
      List<LoggedEvent> page = history.after(way.read(), SwarmHistory.PAGE);
      if (page.isEmpty()) {
        break;
      }
      way = way.after(page);
      searched = new Searched(history, way);
    }
    return way;
  }

  /** Checks locally before forwarding, because the leader's release may lack this route. */
  private CompletionStage<ApiResponse> finish(ApiRequest request) {
    List<String> behind = UpgradeStatus.of(gate.manager().view().current()).behind();
    if (!behind.isEmpty()) {
      throw new ApiException(
          409,
          "not upgraded yet: %s (expected: Skep %s on all nodes; remove those that are gone)"
              .formatted(String.join(", ", behind), Release.CURRENT.version()));
    }
    return gate.leading(this::raise).handle(request);
  }

  private CompletionStage<ApiResponse> raise(ApiRequest request) {
    return gate.manager()
        .commands()
        .cluster(
            new ClusterCommand.FinishUpgrade(Release.CURRENT.format()),
            ErrorResponses.meta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenCompose(done -> status(request));
  }
}
